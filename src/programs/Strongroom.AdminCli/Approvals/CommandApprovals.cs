using Strongroom.AdminCli.Clusters;
using Strongroom.Aws.Records;
using Strongroom.Client;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Deployment.Clusters.Users;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Approvals;

/// <summary>
/// The one place where commands obtain the admins' approvals. The command line chooses the kind: passwords (several <c>--as</c>), a token file
/// (<c>--approval</c>), or a request in the cluster (the default). Disposing it clears the passwords.
/// </summary>
internal sealed class CommandApprovals(ParseResult parsed) : IDisposable
{
    private const string DefaultFile = "approval.token";

    private static readonly Option<string?> TokenFile = new("--approval")
    {
        Description = "instead of a request in the cluster: the token file to write for the approving admins. The command continues when they have signed it",
        HelpName = "FILE",
    };

    private static readonly Option<bool> Wait = new("--wait")
    {
        Description = "wait until admins have approved the request, and then finish. Ctrl-C leaves the request open",
    };

    private readonly List<WireAdminWord> _credentials = [];

    /// <summary>For commands whose cluster does not serve, so that only passwords work.</summary>
    public static Option[] PasswordOptions => AdminCredentialsInput.Options;

    /// <summary>For commands that call <see cref="RunAsync"/> or <see cref="RunProcedureAsync"/>.</summary>
    public static Option[] Options => [.. OptionsWithoutWait, Wait];

    /// <summary>For commands that wait unless they get <c>--no-wait</c>.</summary>
    public static Option[] OptionsWithoutWait => [.. PasswordOptions, TokenFile];

    /// <summary>For commands that call <see cref="LoginAsync"/> and <see cref="RunInLoginAsync"/>.</summary>
    public static Option[] LoginOptions => [CommandLineOptions.Directory, ClusterCommand.Cluster, .. Options, SecondFactorLogin.Token];

    /// <summary>Replaces the prompt of <see cref="AskAdmins"/>, unless it returns null.</summary>
    public Func<string, byte[]?> AskPassword { get; init; } = _ => null;

    /// <summary>The cluster's id. Null stands for the deployment's only cluster.</summary>
    public string? ClusterId { get; set; } = parsed.GetValue(ClusterCommand.Cluster);

    /// <summary>Whether the command waits for approvals without <c>--wait</c>, if it runs on a terminal. Released commands must not.</summary>
    public bool WaitsOnTerminal { get; init; }

    /// <summary>Whether the command line asks for passwords or for a token file.</summary>
    public bool AreChosen => AdminCredentialsInput.AreGiven(parsed) || TokenPath is not null;

    // Whether the only admin of --as has logged in as the requester. One password approves nothing.
    private bool IsProven { get; set; }

    // Whether the command's work begins again after an approval. The work then keeps no lock, draft or check through the wait.
    private bool IsRepeating { get; set; }

    private bool Waits
    {
        get
        {
            if (parsed.GetValue(Wait) && (TokenPath is not null || Names.Length > 1))
            {
                throw new RefusalException("--wait is for a request that other admins approve.", "Leave it out, or leave out --approval and all but one --as.");
            }

            if (parsed.GetValue(Wait) && parsed.GetValue(Machines.MachineOptions.NoWait))
            {
                throw new RefusalException("Give either --wait or --no-wait.");
            }

            return parsed.GetValue(Wait) || (WaitsOnTerminal && !Console.IsInputRedirected && TokenPath is null && Names.Length == 1);
        }
    }

    private string? TokenPath => parsed.GetValue(TokenFile);

    private string[] Names => AdminCredentialsInput.NamesOf(parsed);

    private DeployedCluster Cluster => new ClusterControl(parsed.Layout()).Find(ClusterId);

    private PendingRequests Requests => new(parsed.Layout(), Cluster);

    /// <inheritdoc cref="AdminCredentialsInput.Again"/>
    public static string[] Again(ParseResult parsed) => AdminCredentialsInput.Again(parsed);

    /// <summary>Returns the admins' credentials. Only the first call asks for them.</summary>
    /// <param name="purpose">The end of the prompt, such as "to accept this".</param>
    public WireAdminWord[] AskAdmins(string purpose)
    {
        if (_credentials is [])
        {
            AdminCredentialsInput.Read(parsed, _credentials, (name, file) =>
                (file is null ? AskPassword(name) : null) ?? SecretInput.Read(file, $"Password of {name}, {purpose}")
            );
        }

        return [.. _credentials];
    }

    /// <summary>Like <see cref="AskAdmins"/>, for operations that need no admin if the setting auto-join is on.</summary>
    public WireAdminWord[] AskAdminsIfChosen(string purpose) => AreChosen ? AskAdmins(purpose) : [];

    /// <summary>
    /// Runs a repeatable operation that sends the admins' credentials. If they are too few, the HSM opens a request,
    /// which a token file can approve.
    /// </summary>
    public Task RunAsync(Func<Task> action, CancellationToken cancel)
    {
        if (Waits)
        {
            return RepeatAsync(action, request => AwaitAsync(request, cancel), cancel);
        }

        return TokenPath is { } file ? RepeatAsync(action, request => ApproveByFileAsync(request, file, answer: "", cancel), cancel) : action();
    }

    /// <summary>Runs an operation after <see cref="LoginAsync"/>, for which the HSM itself opens a request.</summary>
    public async Task RunRequestedAsync(Func<Task> action, CancellationToken cancel)
    {
        try
        {
            await RunWithRequestsAsync(action, cancel);
        }
        catch (HsmRefusedException refused) when (PendingRequests.IsWaiting(refused))
        {
            var request = await Requests.ReadAwaitedAsync(refused, cancel);
            WaitingRequests.Describe(request, Cluster.Cluster).ForEach(Screen.Note);
            throw PendingRequests.Waiting(PendingRequests.WaitOf(request) ?? $"request {request.Number} is approved now");
        }
    }

    /// <summary>Runs a repeatable procedure that opens its own requests.</summary>
    /// <param name="procedure">Its argument says whether it may wait for admins who use <c>strongroom approve</c>.</param>
    /// <param name="answer">The certificates that its request asks for; or empty.</param>
    public Task RunProcedureAsync(string purpose, Func<bool, Task> procedure, string answer, CancellationToken cancel)
    {
        if (Waits)
        {
            return RepeatAsync(() => procedure(true), request => AwaitAsync(request, cancel), cancel);
        }

        if (!AreChosen)
        {
            return procedure(true);
        }

        if (TokenPath is not { } file)
        {
            return RepeatAsync(
                () => procedure(false),
                request =>
                    IsProven && request.Missing > 1
                        ? throw PendingRequests.Waiting(PendingRequests.WaitOf(request)!)
                        : ApproveByPasswordsAsync(request, purpose, answer, cancel),
                cancel
            );
        }

        if (AdminCredentialsInput.AreGiven(parsed))
        {
            throw new RefusalException("This command takes either passwords or a token file.", "Leave out --approval, or --as and its password files.");
        }

        return RepeatAsync(() => procedure(false), request => ApproveByFileAsync(request, file, answer, cancel), cancel);
    }

    /// <summary>Runs a job. It waits for the approvals of a quorum. Without a quorum, it asks for one admin's password.</summary>
    /// <inheritdoc cref="RunProcedureAsync" path="/param[@name='answer']"/>
    public Task RunJobAsync(Func<Task> job, bool hasQuorum, Func<Task<string>> answer, CancellationToken cancel)
    {
        if (TokenPath is not null && AdminCredentialsInput.AreGiven(parsed))
        {
            throw new RefusalException("This command takes either passwords or a token file.", "Leave out --approval, or --as and its password files.");
        }

        return RepeatAsync(job, ApproveAsync, cancel);

        async Task ApproveAsync(WirePendingRequest request)
        {
            if (TokenPath is { } file)
            {
                await ApproveByFileAsync(request, file, await answer(), cancel);
            }
            else if (AreChosen || !hasQuorum)
            {
                await ApproveByPasswordsAsync(request, "to approve this", await answer(), cancel);
            }
            else if (parsed.GetValue(Machines.MachineOptions.NoWait))
            {
                WaitingRequests.Describe(request, Cluster.Cluster).ForEach(Screen.Note);
                throw PendingRequests.Waiting(PendingRequests.WaitOf(request) ?? $"request {request.Number} is approved now");
            }
            else
            {
                await AwaitAsync(request, cancel);
            }
        }
    }

    /// <summary>Logs in as the first user of <c>--as</c>. Also reads and checks the passwords of the others.</summary>
    public async Task<HsmClient> LoginAsync(Role role, CancellationToken cancel)
    {
        var cluster = Cluster;
        var name = Names[0];
        if (Names.Length > 1 && (role != Role.Admin || TokenPath is not null))
        {
            throw new RefusalException("Several --as are only for admins who approve with their passwords.", "Name only the acting user with --as.");
        }

        AdminCredentialsInput.Wipe(_credentials);
        _credentials.Clear();
        byte[][]? ownForms = null;
        AdminCredentialsInput.Read(parsed, _credentials, ReadPassword);
        await new AdminPasswordCheck(parsed.Layout(), Screen.Progress).BeforeChangeAsync(cluster, [.. _credentials.Skip(1)], cancel);
        var client = await UserLogin.LoginAsync(
            new ClusterControl(parsed.Layout()),
            cluster,
            role,
            name,
            ownForms!,
            challenge => SecondFactorLogin.SignAsync(parsed, name, challenge, cancel),
            cancel
        );

        try
        {
            if (role == Role.Admin)
            {
                await UserLogin.RequireAdminAsync(client, name, cancel);
                Requester.OfProcess = $"the admin {name.ToLowerInvariant()}";
            }

            return client;
        }
        catch
        {
            await client.DisposeAsync();
            throw;
        }

        byte[] ReadPassword(string user, string? file)
        {
            if (ownForms is not null)
            {
                return SecretInput.Read(file, $"Password of {user}, to approve this");
            }

            ownForms = SecretInput.ReadExisting(file, $"Password of {user}");
            return [.. ownForms[0]];
        }
    }

    /// <summary>Runs an operation after <see cref="LoginAsync"/>, with the approvals that the cluster's quorum requires.</summary>
    /// <param name="login">The operation's quorum service, in the login that runs it.</param>
    public async Task RunInLoginAsync(AdminApprovals login, ApprovedChange change, Func<Task> operation, CancellationToken cancel)
    {
        var waits = Waits;
        var needed = await login.CountAsync(cancel);
        if (TokenPath is { } file && needed > 1)
        {
            // This file has CloudHSM's format. Its signatures are valid only in this login.
            await login.RequestAsync(file, change, cancel);
            await AwaitSignaturesAsync(needed, file, () => login.ShowAsync(file, cancel));
        }

        try
        {
            await operation();
        }
        catch (HsmRefusedException refused) when (refused.Rv == Ckr.FunctionRejected && TokenPath is null && needed > 1)
        {
            if (Names.Length == 1 && !waits)
            {
                throw await LeaveRequestAsync(needed, login.Service, change, cancel);
            }

            var request = await OpenAsync(login.Service, change, cancel);
            if (waits && IsRepeating && PendingRequests.WaitOf(request) is { } text)
            {
                throw PendingRequests.Waiting(text, request);
            }

            await (waits ? AwaitAsync(request, cancel) : SendPasswordsAsync(request, [.. _credentials], answer: "", cancel));
            await RunApprovedAsync(request, operation);
        }
    }

    /// <summary>Like <see cref="RunAsync"/>, but several passwords also approve the requests of steps that send no credentials, such as a new right.</summary>
    public Task RunWithRequestsAsync(Func<Task> work, CancellationToken cancel) =>
        !Waits && Names.Length > 1 && TokenPath is null
            ? RepeatAsync(work, request => ApproveByPasswordsAsync(request, "to approve this", answer: "", cancel), cancel)
            : RunAsync(work, cancel);

    /// <summary>If the command line names exactly one admin, logs in, so that requests for new rights name that admin.</summary>
    public async Task ProveRequesterAsync(CancellationToken cancel)
    {
        // A signature file approves a request, and can't be used for a login.
        if (AdminCredentialsInput.AreGiven(parsed) && Names.Length == 1 && TokenPath is null && !AdminCredentialsInput.HasSignatures(parsed))
        {
            await using var admin = await LoginAsync(Role.Admin, cancel);
            IsProven = true;
        }
    }

    public void Dispose() => AdminCredentialsInput.Wipe(_credentials);

    private static Task AwaitSignaturesAsync(int needed, string file, Func<Task> take) =>
        SignedFile.AwaitAsync(
            needed > 1 ? $"{needed} admins must approve this" : "An admin must approve this",
            file,
            "NAME",
            "the approvals were complete",
            take
        );

    private static async Task RunApprovedAsync(WirePendingRequest request, Func<Task> operation)
    {
        try
        {
            await operation();
        }
        catch (HsmRefusedException refused) when (refused.Reason is RefusalReason.ApprovalNeeded && !PendingRequests.IsWaiting(refused))
        {
            throw new RefusalException(
                $"Request {request.Number} no longer permits this change. Another command has used it, or an admin has rejected it.",
                "If the change is still needed, repeat the command.",
                refused
            );
        }
    }

    // An operation can need several requests, one after the other. Each is approved only once, so the loop ends.
    private async Task RepeatAsync(Func<Task> action, Func<WirePendingRequest, Task> approve, CancellationToken cancel)
    {
        RepeatedInput.Keep();
        IsRepeating = true;
        HashSet<string> approved = [];
        while (true)
        {
            try
            {
                await action();
                IsRepeating = false;
                return;
            }
            catch (Exception refused) when (PendingRequests.FindAwaitedCode(refused) is { } code && !approved.Contains(code))
            {
                await approve(await Requests.ReadAwaitedAsync(refused, cancel));
                approved.Add(code);
            }
            catch (Exception refused) when (PendingRequests.FindAwaitedCode(refused) is { } code && Waits)
            {
                throw new RefusalException(
                    $"The approved request with the code {code} no longer permits this change. Another command has used it, or an admin has rejected it.",
                    "A new request is open. If the change is still needed, have it approved, and repeat the command.",
                    refused
                );
            }
        }
    }

    private async Task AwaitAsync(WirePendingRequest request, CancellationToken cancel)
    {
        WaitingRequests.Describe(request, Cluster.Cluster).ForEach(Screen.Note);
        await Requests.AwaitAsync(request, new ScreenProgress { HasOnlyNotes = true }, TimeProvider.System, cancel);
    }

    private Task ApproveByPasswordsAsync(WirePendingRequest request, string purpose, string answer, CancellationToken cancel)
    {
        WaitingRequests.Describe(request, Cluster.Cluster).ForEach(Screen.Note);
        return SendPasswordsAsync(request, AskAdmins(purpose), answer, cancel);
    }

    // A second factor signs one request. For the next one, its signature would count like a wrong password.
    private async Task SendPasswordsAsync(WirePendingRequest request, WireAdminWord[] credentials, string answer, CancellationToken cancel)
    {
        await Requests.ApproveAsync(request, credentials, answer, cancel);
        _credentials.Clear();
        _credentials.AddRange(credentials.Select(credential => credential with { Signature = null }));
    }

    private async Task ApproveByFileAsync(WirePendingRequest request, string path, string answer, CancellationToken cancel)
    {
        var file = RequestFile.Of(Cluster.Cluster, request);
        await File.WriteAllBytesAsync(path, file.Format(), cancel);
        Screen.Note($"{path} is for request {request.Number}, with the code {OperationTexts.Code(request.Acts)}.");
        await AwaitSignaturesAsync((int)request.Missing, path, async () =>
        {
            var signed = await Requests.AddSignaturesAsync(request, file.SignaturesIn(QuorumTokenFile.Read(path), path), answer, cancel);
            if (PendingRequests.WaitOf(signed) is { } text)
            {
                throw new InvalidDataException($"The {text}.");
            }
        });
    }

    // Opens a request for `strongroom approve`, and returns the refusal that names it.
    private async Task<RefusalException> LeaveRequestAsync(int needed, QuorumService service, ApprovedChange change, CancellationToken cancel)
    {
        var byFile = CalledCommand.Again(parsed, TokenFile.Name, DefaultFile);
        try
        {
            if (PendingRequests.WaitOf(await OpenAsync(service, change, cancel)) is { } text)
            {
                return new RefusalException(
                    $"{needed} admins must approve this: {text}.",
                    $"{PendingRequests.HowToApprove}\nThen repeat this command. To get a file for them to sign instead, run:\n{byFile}"
                );
            }
        }
        catch (Exception unable) when (unable is HsmRefusedException or HsmUnreachableException or RefusalException)
        {
            // No HSM of this machine can open a request, but a token file still works.
        }

        return new RefusalException($"{needed} admins must approve this. To get a file for them to sign, run:", byFile);
    }

    private async Task<WirePendingRequest> OpenAsync(QuorumService service, ApprovedChange change, CancellationToken cancel)
    {
        var adapted = await new EarlierHsms(new ClusterControl(parsed.Layout()), Cluster).AdaptAsync(change, cancel);
        return await Requests.OpenAsync(adapted.OperationTextOf(Names[0]), "", service, cancel);
    }
}
