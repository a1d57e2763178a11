using System.Collections.Concurrent;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Hsms;
using Strongroom.HsmHost.RootsOfTrust;

namespace Strongroom.Simulation.People;

/// <summary>The person who types the HSMs' passphrases. An old folder or backup needs an earlier one, so all are kept and tried, the newest first.</summary>
internal sealed class Passphrases(IMachine machine) : IHsmCommands
{
    private readonly ConcurrentDictionary<string, int> _changes = [];

    public SecretSource Source => SecretSource.File;

    public async Task<bool> RunAsync(IReadOnlyList<string> arguments, bool takesPassphrase, CancellationToken cancel)
    {
        var state = Option("--state");
        var hsm = arguments[0] switch
        {
            "create" => Option("--hsm"),
            "restore" => BackupFile.Read(Option("--backup")).Hsm,
            _ => Path.GetFileName(state),
        };
        var changes = _changes.GetValueOrDefault(hsm);
        var inputs = Enumerable.Range(0, changes + 1).Reverse().Select(Line);
        if (arguments[0] == "set-root-of-trust")
        {
            var next = Line(_changes[hsm] = changes + 1);
            inputs =
                File.Exists(Path.Combine(state, "root.key")) && !File.Exists(Path.Combine(state, "root.json"))
                    ? [next]
                    : inputs.Select(present => present + next);
        }

        foreach (var input in takesPassphrase ? inputs : [""])
        {
            cancel.ThrowIfCancellationRequested();
            if (await machine.RunHsmCommandAsync(takesPassphrase ? [.. arguments, "--passphrase-stdin"] : [.. arguments], input))
            {
                return true;
            }
        }

        return false;

        string Option(string name) => arguments.SkipWhile(word => word != name).ElementAt(1);

        string Line(int number) => Passphrase(hsm, number) + "\n";
    }

    /// <summary>Opens a root of trust without its HSM.</summary>
    public async Task<RootKey> OpenAsync(RootOfTrust trust, string hsm)
    {
        var root = trust.OpenUnattended();
        for (var number = _changes.GetValueOrDefault(hsm); root is null && number >= 0; number--)
        {
            root = await trust.UnsealAsync(Encoding.UTF8.GetBytes(Passphrase(hsm, number)), CancellationToken.None);
        }

        return root ?? throw new BrokenRuleException("no passphrase opens an HSM's folder", hsm);
    }

    private static string Passphrase(string hsm, int number) => $"passphrase {number} of {hsm}";
}
