using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Reflection;

namespace Strongroom.Hsm.Tests.Authorization;

/// <summary>
/// Disables each check of the authorisation code in turn. The tests of the tables must then fail. The module is compiled again with a
/// switch in every check, and copied next to a copy of this test program. An environment variable tells each run of the copy which check is
/// disabled.
/// </summary>
[SystemTest("a compiler and processes of its own")]
public sealed class MutationTests
{
    private const string ChosenVariable = "STRONGROOM_MUTANTS";

    // Fast test classes run first. The slower ones run only if no fast one has failed for the disabled check.
    private static readonly string[][] QuickJudges =
    [
        ["Authorization.UseTableTests", "Authorization.ExportTableTests", "Authorization.QuorumGateTests", "Quorum.QuorumTokensTests"],
        ["Authorization.TrustedWrappingTests", "Authorization.QuorumGateRequestTests"],
        ["Authorization.ClosedWorldTests"],
    ];
    private static readonly string[][] AllJudges =
    [
        .. QuickJudges,
        ["Authorization.OracleGuardTests", "Authorization.KeyHistoryTests", "Authorization.EscrowTests"],
        ["KeyLifecycle.SharingTests", "Quorum.QuorumTests"],
        ["Quorum.ApprovalRequestsTests", "Cluster.FormerPasswordTests"],
    ];
    private static readonly TimeSpan MaxDuration = TimeSpan.FromMinutes(5);

    // One check of ownership, one of approvals, and one cell of the table of roles.
    private static readonly string[] Samples = ["if (standing < rule.Least)", "if (gate.TakeApproval(caller", "new(Permission.DestroyObjects,"];

    // Mutants that no caller can tell from the original. Each entry must match exactly one mutant.
    private static readonly (string Piece, string Line)[] Equivalents =
    [
        // QuorumGate.RefuseAtCommit has just refused the login of a deleted user. Both run on the thread that applies commits, so the user still exists.
        ("user is not null", "Cause? replaced = user is not null && proven.MatchesCredentials(user) ? null : Refusals.PasswordReplaced;"),
    ];

    /// <summary>Disables three checks, as part of every test run.</summary>
    [Fact]
    public async Task Table_tests_fail_when_a_sampled_check_is_removed()
    {
        IReadOnlyList<Mutant> all = Mutant.Of(Module);
        Assert.True(all.Count > 200, $"only {all.Count} checks were found");
        await JudgeAsync(
            all,
            [.. Samples.Select(sample => all.Index().First(mutant => mutant.Item.Text.Trim().StartsWith(sample, StringComparison.Ordinal)).Index)],
            QuickJudges
        );
    }

    /// <summary>
    /// Disables every check in turn. Takes 8 minutes on two cores, half an hour if they are busy. To rerun only some mutants, list their
    /// numbers: <c>STRONGROOM_MUTANTS=23,70</c>. A failure prints this list. The numbers change when a check is added or removed.
    /// </summary>
    [Fact(Explicit = true)]
    public async Task Table_tests_fail_when_any_check_is_removed()
    {
        IReadOnlyList<Mutant> all = Mutant.Of(Module);
        IEnumerable<int> equivalent = Equivalents.Select(entry =>
            Assert.Single(all.Index(), mutant => mutant.Item.Piece == entry.Piece && mutant.Item.Text.Trim() == entry.Line).Index
        );
        int[] chosen = [.. ReadChosen(all.Count).Except(equivalent)];
        Assert.NotEmpty(chosen);
        await JudgeAsync(all, chosen, AllJudges);
    }

    private static string Module => Path.Combine(Repository.Folder, "src", "hsm", "Strongroom.Hsm");

    private static int[] ReadChosen(int count)
    {
        string? list = Environment.GetEnvironmentVariable(ChosenVariable);
        if (string.IsNullOrEmpty(list))
        {
            return [.. Enumerable.Range(0, count)];
        }

        int[] numbers = [.. list.Split(',').Select(number => int.Parse(number, CultureInfo.InvariantCulture))];
        Assert.All(numbers, number => Assert.InRange(number, 0, count - 1));
        return numbers;
    }

    private static async Task JudgeAsync(IReadOnlyList<Mutant> all, int[] chosen, string[][] judges)
    {
        string folder = Directory.CreateTempSubdirectory("strongroom-mutant-").FullName;
        try
        {
            CopyThisProgram(folder);
            await CompileAsync(all, folder);
            Assert.True(await PassesAsync(folder, judges, null), "The copy fails without any check taken out.");
            var survivors = new ConcurrentBag<int>();
            await Parallel.ForEachAsync(chosen, new ParallelOptions { MaxDegreeOfParallelism = Environment.ProcessorCount }, async (number, _) =>
            {
                bool passes = await PassesAsync(folder, judges, number);
                TestContext.Current.TestOutputHelper?.WriteLine($"{number} {(passes ? "goes unnoticed" : "is missed")}: {all[number]}");
                if (passes)
                {
                    survivors.Add(number);
                }
            });
            string rerun = $"{ChosenVariable}={string.Join(',', survivors.Order())}";
            string lines = string.Join('\n', survivors.Order().Select(number => $"{number} {all[number]}"));
            Assert.True(survivors.IsEmpty, $"{survivors.Count} of {chosen.Length} went unnoticed. Rerun them with {rerun}\n{lines}");
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private static async Task<bool> PassesAsync(string folder, string[][] judges, int? mutant)
    {
        foreach (string[] together in judges)
        {
            if (
                (
                    await RunAsync(
                        Path.Combine(folder, "Strongroom.Hsm.Tests"),
                        ["-stopOnFail", .. together.SelectMany(judge => (string[])["-class", "Strongroom.Hsm.Tests." + judge])],
                        mutant
                    )
                ).ExitCode != 0
            )
            {
                return false;
            }
        }

        return true;
    }

    private static void CopyThisProgram(string folder)
    {
        foreach (string file in Directory.GetFiles(AppContext.BaseDirectory))
        {
            // Copies, not links: .NET follows a link and would load the unchanged module beside the original program.
            File.Copy(file, Path.Combine(folder, Path.GetFileName(file)));
        }

        foreach (string each in Directory.GetDirectories(AppContext.BaseDirectory))
        {
            Directory.CreateSymbolicLink(Path.Combine(folder, Path.GetFileName(each)), each);
        }
    }

    // Runs the SDK's compiler with the options of the normal build.
    private static async Task CompileAsync(IReadOnlyList<Mutant> mutants, string folder)
    {
        string runtime = Path.GetDirectoryName(typeof(object).Assembly.Location)!,
            root = Path.GetFullPath(Path.Combine(runtime, "..", "..", ".."));
        string changed = Directory.CreateDirectory(Path.Combine(folder, "changed")).FullName;
        await File.WriteAllTextAsync(Path.Combine(changed, "Mutants.cs"), Mutant.Switch);
        var originals = new HashSet<string>();
        foreach ((string file, string text) in Mutant.Weave(Module, mutants))
        {
            originals.Add(Path.Combine(Module, file));
            await File.WriteAllTextAsync(Path.Combine(changed, Path.GetFileName(file)), text);
        }

        IEnumerable<string> sources = Directory
            .GetFiles(Module, "*.cs", SearchOption.AllDirectories)
            .Except(originals)
            .Concat(Directory.GetFiles(Path.Combine(Repository.Folder, "artifacts", "obj", "Strongroom.Hsm", "release"), "*.cs"))
            .Concat(Directory.GetFiles(changed));
        IEnumerable<string> references = Directory.GetFiles(runtime, "*.dll").Concat(Directory.GetFiles(AppContext.BaseDirectory, "*.dll")).Where(IsReference);
        IEnumerable<string> generators = Directory.GetFiles(
            Path.Combine(Newest(Path.Combine(root, "packs", "Microsoft.NETCore.App.Ref")), "analyzers", "dotnet", "cs"),
            "*.dll"
        );
        string response = Path.Combine(folder, "csc.rsp");
        await File.WriteAllLinesAsync(
            response,
            [
                "-nologo",
                "-target:library",
                "-unsafe+",
                "-optimize+",
                "-nullable:enable",
                "-langversion:latest",
                $"-out:\"{Path.Combine(folder, "Strongroom.Hsm.dll")}\"",
                .. references.Select(file => $"-r:\"{file}\""),
                .. generators.Select(file => $"-analyzer:\"{file}\""),
                .. sources.Select(file => $"\"{file}\""),
            ]
        );
        (int code, string output) = await RunAsync(
            Path.Combine(root, "dotnet"),
            ["exec", Path.Combine(Newest(Path.Combine(root, "sdk")), "Roslyn", "bincore", "csc.dll"), "@" + response],
            null
        );
        Assert.True(code == 0, output);
    }

    private static bool IsReference(string file)
    {
        if (Path.GetFileName(file) is "Strongroom.Hsm.dll" or "Strongroom.Hsm.Tests.dll")
        {
            return false;
        }

        try
        {
            _ = AssemblyName.GetAssemblyName(file);
            return true;
        }
        catch (BadImageFormatException)
        {
            return false;
        }
    }

    private static string Newest(string folder) =>
        Directory
            .GetDirectories(folder)
            .OrderBy(name => Version.TryParse(Path.GetFileName(name).Split('-')[0], out Version? version) ? version : new Version())
            .Last();

    private static async Task<(int ExitCode, string Output)> RunAsync(string program, IEnumerable<string> arguments, int? mutant)
    {
        var start = new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true, RedirectStandardError = true };
        start.Environment[Mutant.Variable] = mutant?.ToString(CultureInfo.InvariantCulture);
        using Process process = Process.Start(start)!;
        using var deadline = new CancellationTokenSource(MaxDuration);
        Task<string> output = process.StandardOutput.ReadToEndAsync(deadline.Token),
            errors = process.StandardError.ReadToEndAsync(deadline.Token);
        try
        {
            await process.WaitForExitAsync(deadline.Token);
            return (process.ExitCode, await output + await errors);
        }
        catch (OperationCanceledException)
        {
            process.Kill(entireProcessTree: true);
            throw new TimeoutException($"{program} did not end within {MaxDuration}{(mutant is null ? "" : $" with check {mutant} taken out")}.");
        }
    }
}
