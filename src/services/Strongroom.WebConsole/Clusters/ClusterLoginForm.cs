using System.Text;
using System.Text.Json;
using Strongroom.Client;
using Strongroom.Deployment;
using Strongroom.Deployment.Clusters;
using Strongroom.Files;
using Strongroom.Wire;

namespace Strongroom.WebConsole.Clusters;

/// <summary>The login to a cluster. A cluster has its own users, so an IAM permission is needed for this login, but can't replace it.</summary>
internal static class ClusterLoginForm
{
    /// <summary>Shows a tab that needs a login, or the form for that login.</summary>
    public static async Task<Html> ShowTabOrLoginAsync(Visit visit, ShownCluster cluster, Func<Visit, ShownCluster, ClusterLogin, Task<Html>> tab)
    {
        if (visit.Session.Clusters.GetValueOrDefault(cluster.Id) is not { } login)
        {
            var form = Form.Of(
                Address("login"),
                Form.Submit("Log in to the cluster"),
                Hint("A cluster has its own users, and its HSMs check their rights. Admins manage users. Auditors read. Crypto users own keys."),
                Field.Text("User", "user"),
                Field.Choice("Role", "role", RoleName.All),
                Field.Password("Password", "password"),
                Field.Check("I have a second factor", "second-factor")
            );
            return Card("Log in to the cluster", form);
        }

        var leave = Form.Button("Log out of the cluster", Address("logout"));
        if (login.Challenge is not null)
        {
            var form = Form.Of(
                Address("second-factor"),
                Form.Submit("Finish the login"),
                Actions(LinkButton(Address("challenge"), "Download login.token")),
                Code($"strongroom approve login.token --as {ShellWord.Quote(login.User)} --key KEY_FILE"),
                Field.File("Signed token file", "token"),
                Field.Password("Password", "password")
            );
            return Card("Sign with your second factor", form, leave);
        }

        var header = H($"<div class=\"title\">{Quiet($"Logged in to the cluster as the {RoleName.Of(login.Role)} {login.User}")}{leave}</div>");
        try
        {
            return Join(header, await tab(visit, cluster, login));
        }
        catch (Exception failed) when (failed is HsmRefusedException or HsmUnreachableException)
        {
            return Join(header, Notice("bad", (failed as HsmRefusedException)?.Cause ?? failed.Message));
        }

        string Address(string path) => To("cluster/" + path, ("id", cluster.Id), ("tab", visit["tab"]));
    }

    public static async Task<Reply> LogInAsync(Visit visit)
    {
        var cluster = await ShownCluster.ReadAsync(visit);
        var role = RoleName.Parse(visit["role"]);
        var login = new ClusterLogin(await ClusterLogin.ConnectAsync(visit, cluster), visit["user"].ToLowerInvariant(), role)
        {
            Region = visit.Region,
            Calls = visit.Calls,
        };
        var isKept = false;
        try
        {
            await ResolveUserAndRoleAsync(visit, login);
            if (visit.IsSet("second-factor"))
            {
                // The HSM checks the password only together with the signature.
                visit.EventName = "GetLoginChallenge";
                login.Challenge = (await login.Client.BeginMfaLoginAsync(login.UserType, login.User, visit.Cancel)).ToArray();
            }
            else
            {
                await WithPasswordAsync(visit, password => login.Client.LoginAsync(login.UserType, login.User, password, visit.Cancel));
            }

            await visit.Session.LogOutOfClusterAsync(cluster.Id);
            isKept = visit.Session.Clusters.TryAdd(cluster.Id, login);
            return new Done(cluster.Address(visit["tab"]));
        }
        finally
        {
            if (!isKept)
            {
                await login.Client.DisposeAsync();
            }
        }
    }

    public static Task<Reply> DownloadChallengeAsync(Visit visit)
    {
        var file = QuorumTokenFile.Unsigned(RequirePendingLogin(visit).Challenge);
        return Task.FromResult<Reply>(new Download("login.token", "application/json", QuorumTokenFile.Format(file)));
    }

    public static async Task<Reply> FinishAsync(Visit visit)
    {
        var login = RequirePendingLogin(visit);
        await ResolveUserAndRoleAsync(visit, login);
        var signature = QuorumTokenFile.Bytes(QuorumTokenFile.Only(ParseUploadedToken(visit), "The file"), "signed", "The file");
        await WithPasswordAsync(visit, password =>
            login.Client.LoginWithMfaAsync(login.UserType, login.User, password, login.Challenge, signature, visit.Cancel)
        );
        login.Challenge = null;
        return new Done(ShownCluster.AddressOf(visit.Id, visit["tab"]));
    }

    public static async Task<Reply> LogOutAsync(Visit visit)
    {
        await visit.Session.LogOutOfClusterAsync(visit.Id);
        return new Done(ShownCluster.AddressOf(visit.Id, visit["tab"]));
    }

    public static JsonObject ParseUploadedToken(Visit visit)
    {
        try
        {
            return SavedJson.ParseNode(visit["token"]) as JsonObject ?? throw new JsonException("it is not a JSON object");
        }
        catch (JsonException wrong)
        {
            throw new RefusedException($"This is not a token file: {wrong.Message}");
        }
    }

    private static async Task ResolveUserAndRoleAsync(Visit visit, ClusterLogin login)
    {
        // People sometimes type a password, or USER:PASSWORD, as the name. So log only the name of an existing user.
        var name = login.User.Split(':')[0];
        var roles = (await login.Client.ListUsersAsync(visit.Cancel)).Where(user => user.Name == name).Select(user => (Role)user.Role).ToArray();
        if (roles is not [])
        {
            visit.EventDetails["User"] = name;
        }

        // Admins and auditors log in the same way, and their names are distinct. So the name determines the role.
        if (login.IsOfficer)
        {
            login.Role = roles.Contains(Role.Auditor) ? Role.Auditor : Role.Admin;
        }
    }

    private static ClusterLogin RequirePendingLogin(Visit visit) =>
        visit.Session.Clusters.GetValueOrDefault(visit.Id) is { Challenge: not null } login
            ? login
            : throw new RefusedException("No login waits for a second factor.");

    private static async Task WithPasswordAsync(Visit visit, Func<byte[], Task> use)
    {
        var password = Encoding.UTF8.GetBytes(visit.Exact("password"));
        using var clearedOnExit = new ClearedBytes(password);
        await use(password);
    }
}
