using Strongroom.AdminCli.Clusters;
using Strongroom.Client;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Approvals;

/// <summary>
/// The one place where commands obtain the admins' approvals. The command line chooses the kind: passwords (several <c>--as</c>), a token file
/// (<c>--approval</c>), or a request in the cluster (the default). Disposing it clears the passwords.
/// </summary>
internal sealed class CommandApprovals(ParseResult parsed) : IDisposable
{
    public static readonly Option<string?> TokenFile = new("--approval")
    {
        Description = "instead of a request in the cluster: the token file to write for the approving admins. The command continues when they have signed it",
        HelpName = "FILE",
    };

    private static readonly Option<bool> Wait = new("--wait")
    {
        Description = "wait until admins have approved the request, and then finish. Ctrl-C leaves the request open",
    };

    /// <summary>For commands whose cluster does not serve, so that only passwords work.</summary>
    public static Option[] PasswordOptions => AdminCredentialsInput.Options;

    /// <summary>For commands that call <see cref="RunAsync"/> or <c>RunProcedureAsync</c>.</summary>
    public static Option[] Options => [.. OptionsWithoutWait, Wait];

    /// <summary>For commands that wait unless they get <c>--no-wait</c>.</summary>
    public static Option[] OptionsWithoutWait => [.. PasswordOptions, TokenFile];

    /// <summary>For commands that call <see cref="LoginAsync"/> and <see cref="RunInLoginAsync"/>.</summary>
    public static Option[] LoginOptions => [CommandLineOptions.Directory, ClusterCommand.Cluster, .. Options, SecondFactorLogin.Token];

    /// <summary>Replaces the prompt of <see cref="AskAdmins"/>, unless it returns null.</summary>
    public Func<string, byte[]?> AskPassword { get; init; } = _ => null;

    /// <summary>The cluster's id. Null stands for the deployment's only cluster.</summary>
    public string? ClusterId { get; set; } = parsed.GetValue(ClusterCommand.Cluster);

    /// <summary>Whether the command waits for approvals without <c>--wait</c>, if it runs on a terminal. Commands that did not wait in 0.11.0 must not.</summary>
    public bool WaitsOnTerminal { get; init; }

    /// <summary>Whether the command line asks for passwords or for a token file.</summary>
    public bool AreChosen => AdminCredentialsInput.AreGiven(parsed) || TokenPath is not null;

    /// <summary>Whether a person types the passwords on a terminal, and no file supplies an approval.</summary>
    public bool AreTyped => !Console.IsInputRedirected && !AdminCredentialsInput.HasPasswordFiles(parsed) && TokenPath is null;

    // True while RepeatAsync runs the work. The work then ends before a wait, so it keeps no lock, draft or check.
    private bool IsRepeating { get; set; }

    private bool WaitsForApprovals
    {
        get
        {
            if (parsed.GetValue(Wait) && (TokenPath is not null || AdminNames.Length > 1))
            {
                throw new RefusalException("--wait is for a request that other admins approve.", "Leave it out, or leave out --approval and all but one --as.");
            }

            if (parsed.GetValue(Wait) && parsed.GetValue(Machines.MachineOptions.NoWait))
            {
                throw new RefusalException("Give either --wait or --no-wait.");
            }

            var waitsByDefault = WaitsOnTerminal && !Console.IsInputRedirected && TokenPath is null;
            return parsed.GetValue(Wait) || (waitsByDefault && AdminNames.Length == 1);
        }
    }

    private string? TokenPath => parsed.GetValue(TokenFile);

    private string[] AdminNames => AdminCredentialsInput.NamesOf(parsed);

    private DeployedCluster Cluster => new ClusterControl(parsed.Layout()).Find(ClusterId);

    private TypedCredentials Credentials => field ??= new(parsed, AskPassword);

    private RequestApprover Approver => new(parsed, Cluster, Credentials);

    /// <inheritdoc cref="AdminCredentialsInput.ArgumentsToRepeat"/>
    public static string[] OptionsToRepeat(ParseResult parsed) => AdminCredentialsInput.ArgumentsToRepeat(parsed);

    /// <inheritdoc cref="TypedCredentials.Ask"/>
    public WireAdminWord[] AskAdmins(string purpose) => Credentials.Ask(purpose);

    /// <summary>Asks admins only if <see cref="AreChosen"/>. A cluster with auto-join needs no credentials.</summary>
    public WireAdminWord[] AskAdminsIfChosen(string purpose) => AreChosen ? AskAdmins(purpose) : [];

    /// <summary>
    /// Runs an operation that sends the admins' credentials. If more admins must approve, the HSM opens a request.
    /// This then waits for approvals or uses a token file, if the user chose either, and repeats the operation.
    /// </summary>
    public Task RunAsync(Func<Task> action, CancellationToken cancel)
    {
        if (WaitsForApprovals)
        {
            return RepeatAsync(action, request => Approver.AwaitAsync(request, cancel), cancel);
        }

        return TokenPath is { } file ? RepeatAsync(action, request => Approver.ApproveByFileAsync(request, file, answer: "", cancel), cancel) : action();
    }

    /// <summary>Runs an operation in an admin's login. If it still lacks approvals, shows the open request.</summary>
    public async Task RunRequestedAsync(Func<Task> action, CancellationToken cancel)
    {
        try
        {
            await RunWithRequestsAsync(action, cancel);
        }
        catch (HsmRefusedException refused) when (PendingRequests.IsWaiting(refused))
        {
            throw Approver.ShowAndRefuse(await Approver.ReadAwaitedAsync(refused, cancel));
        }
    }

    /// <summary>Runs a repeatable procedure that opens its own requests.</summary>
    /// <param name="procedure">Its argument says whether it may wait for <c>strongroom approve</c>.</param>
    /// <param name="answer">The certificates for a request that has a CSR. Otherwise empty.</param>
    public Task RunProcedureAsync(string purpose, Func<bool, Task> procedure, CancellationToken cancel, string answer = "")
    {
        Task RunAndWaitAsync() => procedure(true);
        Task RunWithoutWaitingAsync() => procedure(false);

        if (WaitsForApprovals)
        {
            return RepeatAsync(RunAndWaitAsync, request => Approver.AwaitAsync(request, cancel), cancel);
        }

        if (!AreChosen)
        {
            return RunAndWaitAsync();
        }

        // With passwords or a token file, this command approves the requests itself, so the procedure must not wait.
        if (TokenPath is not { } file)
        {
            return RepeatAsync(RunWithoutWaitingAsync, ApproveByPasswordsAsync, cancel);
        }

        RefusePasswordsWithTokenFile();
        return RepeatAsync(RunWithoutWaitingAsync, request => Approver.ApproveByFileAsync(request, file, answer, cancel), cancel);

        Task ApproveByPasswordsAsync(WirePendingRequest request) => Approver.ApproveByPasswordsAsync(request, purpose, answer, cancel);
    }

    /// <summary>Runs a job, and repeats it after its request is approved by file, passwords or other admins.</summary>
    /// <param name="answer">Returns the certificates that the job's request asks for; or an empty text.</param>
    public Task RunJobAsync(Func<Task> job, bool hasQuorum, Func<Task<string>> answer, CancellationToken cancel)
    {
        RefusePasswordsWithTokenFile();
        return RepeatAsync(job, ApproveAsync, cancel);

        async Task ApproveAsync(WirePendingRequest request)
        {
            if (TokenPath is { } file)
            {
                await Approver.ApproveByFileAsync(request, file, await answer(), cancel);
            }
            else if (AreChosen || !hasQuorum)
            {
                await Approver.ApproveByPasswordsAsync(request, "to approve this", await answer(), cancel);
            }
            else if (parsed.GetValue(Machines.MachineOptions.NoWait))
            {
                throw Approver.ShowAndRefuse(request);
            }
            else
            {
                await Approver.AwaitAsync(request, cancel);
            }
        }
    }

    /// <inheritdoc cref="TypedCredentials.LoginAsync"/>
    public Task<HsmClient> LoginAsync(Role role, CancellationToken cancel)
    {
        var cluster = Cluster;
        if (AdminNames.Length > 1 && (role != Role.Admin || TokenPath is not null))
        {
            throw new RefusalException("Several --as are only for admins who approve with their passwords.", "Name only the acting user with --as.");
        }

        return Credentials.LoginAsync(cluster, role, cancel);
    }

    /// <summary>Runs an operation after <see cref="LoginAsync"/>, with the approvals that the cluster's quorum requires.</summary>
    /// <param name="login">The logged-in admin, and the quorum service that applies to the operation.</param>
    public async Task RunInLoginAsync(AdminApprovals login, ApprovedChange change, Func<Task> operation, CancellationToken cancel)
    {
        var waits = WaitsForApprovals;
        var approvalsNeeded = await login.ReadQuorumAsync(cancel);
        if (approvalsNeeded > 1)
        {
            await login.CheckTargetAsync(change, cancel);
        }

        if (TokenPath is { } file && approvalsNeeded > 1)
        {
            // This file has CloudHSM's format. Its signatures are valid only in this login.
            await login.RequestAsync(file, change, cancel);
            await RequestApprover.AwaitSignaturesAsync(approvalsNeeded, file, () => login.SubmitAsync(file, cancel));
        }

        try
        {
            await operation();
        }
        catch (HsmRefusedException refused) when (refused.Rv == Ckr.FunctionRejected && TokenPath is null && approvalsNeeded > 1)
        {
            // Approvals are missing. A single admin who does not wait leaves a request for the others.
            // Otherwise this waits for the other admins, or sends their passwords.
            if (AdminNames.Length == 1 && !waits)
            {
                throw await Approver.LeaveRequestAsync(approvalsNeeded, login.Service, change, cancel);
            }

            var request = await Approver.OpenAsync(login.Service, change, cancel);
            if (waits && IsRepeating && PendingRequests.DescribeWait(request) is { } text)
            {
                throw PendingRequests.WaitingError(text, request); // RepeatAsync waits, and then starts the work again
            }

            await (waits ? Approver.AwaitAsync(request, cancel) : Approver.SendPasswordsAsync(request, Credentials.ReadSoFar, answer: "", cancel));
            await RequestApprover.RunApprovedAsync(request, operation);
        }
    }

    /// <summary>Calls <see cref="RunInLoginAsync"/> with the quorum for changes of the cluster, such as those of its KMS servers.</summary>
    public Task ChangeClusterAsync(HsmClient admin, ApprovedChange change, Func<Task> operation, CancellationToken cancel) =>
        RunInLoginAsync(new AdminApprovals(admin, QuorumService.Cluster), change, operation, cancel);

    /// <summary>Like <see cref="RunAsync"/>, but passwords also approve its requests: those of several admins, or of one in a cluster without a quorum.</summary>
    /// <remarks>Use this for work whose steps send no credentials themselves, such as adding a right.</remarks>
    public async Task RunWithRequestsAsync(Func<Task> work, CancellationToken cancel)
    {
        if (WaitsForApprovals || TokenPath is not null)
        {
            await RunAsync(work, cancel);
            return;
        }

        if (AdminNames.Length > 1)
        {
            await RepeatAsync(work, ApproveAsync, cancel);
            return;
        }

        RepeatedInput.EnableCache();
        try
        {
            await work();
        }
        catch (Exception refused) when (PendingRequests.FindAwaitedCode(refused) is not null)
        {
            if (await Approver.ReadAwaitedAsync(refused, cancel) is not { Missing: 1, Approvers: "" } request)
            {
                throw;
            }

            await ApproveAsync(request);
            await work();
        }

        Task ApproveAsync(WirePendingRequest request) => Approver.ApproveByPasswordsAsync(request, "to approve this", answer: "", cancel);
    }

    /// <summary>If the command line names exactly one admin, logs in, so that requests for new rights name that admin.</summary>
    public async Task ProveRequesterAsync(CancellationToken cancel)
    {
        // A signature file approves a request, and can't be used for a login.
        if (AdminCredentialsInput.AreGiven(parsed) && AdminNames.Length == 1 && TokenPath is null && !AdminCredentialsInput.HasSignatures(parsed))
        {
            await using var admin = await LoginAsync(Role.Admin, cancel);
        }
    }

    public void Dispose() => Credentials.Dispose();

    private void RefusePasswordsWithTokenFile()
    {
        if (TokenPath is not null && AdminCredentialsInput.AreGiven(parsed))
        {
            throw new RefusalException("This command takes either passwords or a token file.", "Leave out --approval, or --as and its password files.");
        }
    }

    // Runs the action. If it is refused for lack of approvals, calls `approve` for its request, and runs it again.
    // An operation can need several requests, one after the other. Each is approved only once, so the loop ends.
    private async Task RepeatAsync(Func<Task> action, Func<WirePendingRequest, Task> approve, CancellationToken cancel)
    {
        RepeatedInput.EnableCache();
        IsRepeating = true;
        HashSet<string> approvedCodes = [];
        while (true)
        {
            try
            {
                await action();
                IsRepeating = false;
                return;
            }
            catch (Exception refused) when (PendingRequests.FindAwaitedCode(refused) is { } code && !approvedCodes.Contains(code))
            {
                await approve(await Approver.ReadAwaitedAsync(refused, cancel));
                approvedCodes.Add(code);
            }
            catch (Exception refused) when (PendingRequests.FindAwaitedCode(refused) is { } code && WaitsForApprovals)
            {
                throw new RefusalException(
                    $"The approved request with the code {code} no longer permits this change. Another command has used it, or an admin has rejected it.",
                    "A new request is open. If the change is still needed, have it approved, and repeat the command.",
                    refused
                );
            }
        }
    }
}
