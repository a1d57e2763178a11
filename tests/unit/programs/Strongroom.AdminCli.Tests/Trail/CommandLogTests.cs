using Strongroom.AdminCli.Trail;

namespace Strongroom.AdminCli.Tests.Trail;

public sealed class CommandLogTests
{
    [Fact]
    public void Only_commands_that_change_nothing_are_not_logged()
    {
        const string Reading = """
            status, ready, doctor, logs, dev, usage, usage show, config, config haproxy, config prometheus,
            trail, trail list, trail follow, trail verify, cluster csr show, cluster certificate export, cluster list, quorum show,
            setting list, user list, hsm list, certificate list, backup list, backup repository list, iam account list, iam user list,
            iam access-key list, iam role list, iam group list, iam policy list, kms access show, kms server list, kms domain-key list,
            kms partner list, xks key-store list, kmip client list, kmip object list, kmip scope list, volume show,
            iam oidc-provider list, iam show, audit list, app list, app show, endpoint cors list, endpoint proxy-protocol list,
            admin list, vault token list, vault secret list, xks credential list, host list, audit receiver list,
            job list, machine list, admin show, audit receiver show, backup show, cluster show, host show, hsm show, job show,
            iam access-key show, iam group show, iam oidc-provider show, iam policy show, iam role show, iam user show,
            kmip client show, kmip object show, kmip scope show, kms partner show, kms server show, machine show, setting show,
            user show, vault secret show, vault token show, xks credential show, xks key-store show
            """;
        var commands = File.ReadLines(Path.Combine(Repository.Folder, "docs", "reference", "commands-strongroom.md"))
            .Where(line => line.StartsWith("##", StringComparison.Ordinal))
            .Select(line => line.Split("# strongroom ")[1]);

        Assert.Equal(Reading.Split(',', StringSplitOptions.TrimEntries).Order(), commands.Where(command => !CommandLog.IsLogged(command)).Order());
    }
}
