using Strongroom.AdminCli.Clusters;
using Strongroom.Aws.Records;
using Strongroom.Client;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Deployment.Clusters.Users;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Approvals;

/// <summary>The passwords and second factors of the users in <c>--as</c>. Disposing it clears the passwords.</summary>
/// <param name="askPassword">Replaces the prompt for an admin's password, unless it returns null.</param>
internal sealed class TypedCredentials(ParseResult parsed, Func<string, byte[]?> askPassword) : IDisposable
{
    private readonly List<WireAdminWord> _credentials = [];

    /// <summary>The credentials that were read so far.</summary>
    public WireAdminWord[] ReadSoFar => [.. _credentials];

    /// <summary>Returns the admins' credentials. Only the first call asks for them.</summary>
    /// <param name="purpose">The end of the prompt, such as "to accept this".</param>
    public WireAdminWord[] Ask(string purpose)
    {
        if (_credentials is [])
        {
            AdminCredentialsInput.Read(parsed, _credentials, ReadPassword);
        }

        return [.. _credentials];

        byte[] ReadPassword(string name, string? file)
        {
            var suppliedPassword = file is null ? askPassword(name) : null;
            return suppliedPassword ?? SecretInput.Read(file, $"Password of {name}, {purpose}");
        }
    }

    /// <summary>Logs in as the first user of <c>--as</c>. Also reads and checks the passwords of the others.</summary>
    public async Task<HsmClient> LoginAsync(DeployedCluster cluster, Role role, CancellationToken cancel)
    {
        var name = AdminCredentialsInput.NamesOf(parsed)[0];
        AdminCredentialsInput.Wipe(_credentials);
        _credentials.Clear();
        byte[][]? loginPasswordForms = null; // set by the first call of ReadPassword
        AdminCredentialsInput.Read(parsed, _credentials, ReadPassword);
        await new AdminPasswordCheck(parsed.Layout(), Screen.Progress).CheckForChangeAsync(cluster, [.. _credentials.Skip(1)], cancel);
        var clusters = new ClusterControl(parsed.Layout());
        var sign = SecondFactorLogin.CreateSigner(parsed, name, cancel);
        var client = await UserLogin.LoginAsync(clusters, cluster, role, name, loginPasswordForms!, sign, cancel);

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
            if (loginPasswordForms is not null)
            {
                return SecretInput.Read(file, $"Password of {user}, to approve this");
            }

            loginPasswordForms = SecretInput.ReadExisting(file, $"Password of {user}");
            return [.. loginPasswordForms[0]];
        }
    }

    /// <summary>Drops the second factors' signatures. In another request they would count as wrong passwords.</summary>
    public void ForgetSignatures()
    {
        for (var i = 0; i < _credentials.Count; i++)
        {
            _credentials[i] = _credentials[i] with { Signature = null };
        }
    }

    public void Dispose() => AdminCredentialsInput.Wipe(_credentials);
}
