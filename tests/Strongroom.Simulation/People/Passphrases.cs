using System.Collections.Concurrent;
using Strongroom.Deployment.Backups;
using Strongroom.Deployment.Provisioning;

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

        string Line(int number) => $"passphrase {number} of {hsm}\n";
    }
}
