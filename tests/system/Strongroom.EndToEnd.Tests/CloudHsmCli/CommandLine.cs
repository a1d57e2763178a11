using System.Text.Json;
using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.CloudHsmCli;

/// <summary>cloudhsm-cli as a script runs it: one command per process, with the login in the environment.</summary>
internal sealed class CommandLine(QuickstartDeployment deployment)
{
    public static readonly string Executable = Path.Combine(Programs.Repository, "artifacts", "strongroom", "cloudhsm-cli");

    /// <summary>Runs a command as quickstart's crypto user.</summary>
    public JsonElement AsUser(params string[] arguments) => Data(RunAgainIfLate(arguments, null, null));

    /// <summary>Runs a command as quickstart's admin.</summary>
    public JsonElement AsAdmin(params string[] arguments) => Data(RunAgainIfLate(arguments, "admin", AdminPin));

    public string AdminPin => "admin:" + File.ReadAllText(Path.Combine(deployment.Dir, "customer", "admin.password")).Trim();

    /// <summary>Runs a command that must fail as AWS's does: one JSON object on standard output, exit status 1.</summary>
    /// <returns>the message</returns>
    public string Refused(string[] arguments, string? role = null, string? pin = null, IReadOnlyDictionary<string, string>? more = null)
    {
        var finished = Run(arguments, role, pin, more);
        Assert.True(finished.ExitCode == 1, $"exit code {finished.ExitCode}: {finished.Output}{finished.Errors}");
        var answer = JsonElement.Parse(finished.Output);
        Assert.Equal(1, answer.GetProperty("error_code").GetInt32());
        return answer.GetProperty("data").GetString()!;
    }

    /// <param name="arguments">The arguments after the program's name.</param>
    /// <param name="role">Null: the quickstart's.</param>
    /// <param name="pin">Null: the quickstart's.</param>
    /// <param name="more">More variables of the environment.</param>
    public Finished Run(string[] arguments, string? role, string? pin, IReadOnlyDictionary<string, string>? more = null)
    {
        var environment = new Dictionary<string, string>(deployment.Variables.Concat(more ?? new Dictionary<string, string>()));
        environment["CLOUDHSM_ROLE"] = role ?? environment["CLOUDHSM_ROLE"];
        environment["CLOUDHSM_PIN"] = pin ?? environment["CLOUDHSM_PIN"];
        return Programs.Run(Executable, arguments, environment);
    }

    /// <summary>The data of an answer that must report success.</summary>
    public static JsonElement Data(Finished finished) => Data(finished, 0);

    /// <summary>The data of an answer that is incomplete because an HSM's part is missing.</summary>
    public static JsonElement Incomplete(Finished finished) => Data(finished, 2);

    private static JsonElement Data(Finished finished, int code)
    {
        Assert.True(finished.ExitCode == code, $"exit code {finished.ExitCode}: {finished.Output}{finished.Errors}");
        var answer = JsonElement.Parse(finished.Output);
        Assert.Equal(code, answer.GetProperty("error_code").GetInt32());
        return answer.GetProperty("data");
    }

    // These commands give each HSM only 3 s to answer, and they are safe to repeat.
    private Finished RunAgainIfLate(string[] arguments, string? role, string? pin)
    {
        var attempts = arguments is ["audit", ..] or ["cluster", "health" or "hsm-info", ..] ? 4 : 1;
        var finished = Run(arguments, role, pin);
        while (finished.ExitCode != 0 && --attempts > 0 && IsLate(finished))
        {
            finished = Run(arguments, role, pin);
        }

        return finished;

        static bool IsLate(Finished finished) => (finished.Output + finished.Errors).Contains("answer", StringComparison.Ordinal);
    }
}
