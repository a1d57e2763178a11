using Strongroom.CloudHsmCli.Terminal;
using Strongroom.Files;

namespace Strongroom.CloudHsmCli.Shell;

/// <summary>One run of a command: its arguments and its environment.</summary>
internal sealed class Call(CommandShell shell, ParseResult parsed, CancellationToken cancel)
{
    public CommandShell Shell { get; } = shell;

    public CancellationToken Cancel { get; } = cancel;

    /// <summary>Is told what the answer lacks.</summary>
    public Completeness Answer { get; } = new(StandardError.Print);

    public Prompt Prompt => Shell.Prompt;

    public T? Get<T>(Option<T> option) => parsed.GetValue(option);

    /// <summary>Whether the user has typed the option.</summary>
    public bool Has(Option option) => parsed.GetResult(option) is { Implicit: false };

    public T Need<T>(Option<T> option) => parsed.GetRequiredValue(option);

    /// <summary>Returns the cluster, without logging in.</summary>
    public ClusterLink Cluster() => Shell.Cluster(Get(CommonOptions.ClusterId));

    /// <summary>Returns the cluster with a login: from `login` in interactive mode, otherwise from CLOUDHSM_ROLE and CLOUDHSM_PIN.</summary>
    public Task<ClusterLink> LoggedInAsync() => Shell.LoggedInAsync(Get(CommonOptions.ClusterId), Cancel);

    public async Task<HsmSession> SessionAsync() => await (await LoggedInAsync()).SessionAsync(Cancel);

    public static JsonObject Message(string text) => new() { ["message"] = text };
}
