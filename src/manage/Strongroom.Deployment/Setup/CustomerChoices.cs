using Strongroom.Client;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Clusters.Users;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Procedures;
using Strongroom.Wire;

namespace Strongroom.Deployment.Setup;

/// <summary>The further answers of <c>init</c>, <c>quickstart</c> and <c>dev</c>, which also do the customer's part of a set-up.</summary>
public abstract class CustomerChoices(Layout layout) : SetupChoices, IAsyncDisposable
{
    private HsmClient? _admin;

    public virtual int HsmCount => 1;

    public virtual bool WantsKms => true;

    /// <summary>The users besides the first admin.</summary>
    public abstract IEnumerable<(string Name, Role Role)> Users { get; }

    /// <summary>The names of the users that a finished run has created. If one is missing, an admin has deleted it, so it is not created again.</summary>
    public string[] CreatedUsers { get; init; } = [];

    /// <summary>Steps after the activation, while the first admin needs nobody's approval.</summary>
    public virtual ProcedureStep[] StepsOfFirstAdmin => [];

    /// <summary>Steps after the KMS is enrolled.</summary>
    public abstract ProcedureStep[] LastSteps { get; }

    /// <summary>The set-up sets this before it creates the cluster.</summary>
    public DeployedCluster Cluster { get; internal set; } = null!;

    protected Layout Layout => layout;

    protected bool IsLoggedIn => _admin is not null;

    /// <summary>Returns the cluster's certificate from the customer's CA, and that CA's own. Both are in PEM.</summary>
    public abstract Task<(string Certificate, string Authority)> SignAsync(GetCertificatesReply certificates, CancellationToken cancel);

    /// <summary>Returns a user's password. Store a generated one first, so that a repeated run can use it.</summary>
    public abstract byte[] ChoosePassword(string user, Role role);

    /// <summary>Returns a new user's password. An override must not reuse a stored password, which may be the leaked
    /// one of a deleted user.</summary>
    public virtual byte[] ChooseNewPassword(string user, Role role) => ChoosePassword(user, role);

    /// <summary>Creates the endpoint, if one is wanted and missing.</summary>
    public abstract void CreateEndpoint();

    /// <summary>Returns the login of the first admin. The password is needed only if a step calls this.</summary>
    public async Task<HsmClient> AsAdminAsync(CancellationToken cancel) => _admin ??= await LoginAsync(cancel);

    /// <summary>Makes a change with the approvals that it needs.</summary>
    public virtual Task ApproveAsync(Func<Task> operation, CancellationToken cancel) => operation();

    /// <summary>Returns the credentials of the admins who admit a further HSM. This default implementation turns on the
    /// setting auto-join instead, so it needs no credentials.</summary>
    public virtual async Task<WireAdminWord[]> PermitJoiningAsync(CancellationToken cancel)
    {
        await (await AsAdminAsync(cancel)).ChangeSettingsAsync([new WireSetting("auto-join", "on")], cancel);
        return [];
    }

    public virtual string DescribeCreation(HsmRecord hsm) => $"created {hsm.Cluster} in {hsm.Hsm}, which serves on {hsm.Address}";

    public virtual string DescribeCertificate() => $"{Cluster.Cluster} has a certificate of your CA";

    public virtual string DescribeActivation() => $"{Cluster.Cluster} is active";

    public virtual string DescribeUser(string user, Role role) => $"created the {RoleName.Of(role)} {user}";

    public virtual ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        return _admin?.DisposeAsync() ?? ValueTask.CompletedTask;
    }

    protected virtual Task<HsmClient> LoginAsync(CancellationToken cancel) =>
        UserLogin.LoginAsync(
            new ClusterControl(layout),
            Cluster,
            Role.Admin,
            InitAnswers.FirstAdmin,
            [ChoosePassword(InitAnswers.FirstAdmin, Role.Admin)],
            _ => throw new RefusalException($"{InitAnswers.FirstAdmin} has a second factor, so {Command} can't log in."),
            cancel
        );
}
