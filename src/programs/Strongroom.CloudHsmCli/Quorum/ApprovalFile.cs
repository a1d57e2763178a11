namespace Strongroom.CloudHsmCli.Quorum;

/// <summary>The option --approval: a signed token file, which the HSM verifies just before the operation.</summary>
internal static class ApprovalFile
{
    public static Option<string?> Option { get; } = CreateOption("--approval", "the operation");

    public static Option<string?> CreateOption(string name, string what) =>
        new(name) { Description = $"signed quorum token file for {what}", HelpName = "PATH" };

    /// <summary>Sends a signed quorum token to the HSM, if the option (default: --approval) names a file.</summary>
    public static async Task SendIfGivenAsync(Call call, Option<string?>? option = null)
    {
        if (call.Get(option ?? Option) is not { } path)
        {
            return;
        }

        var (approvalData, approvals) = QuorumTokenFile.ReadApproved(path);
        var cluster = await call.LoggedInAsync();
        await cluster.Client.ApproveQuorumTokenAsync(approvalData, approvals, call.Cancel);
    }
}
