using Strongroom.AdminCli.Trail;

namespace Strongroom.AdminCli.Tests.Trail;

public sealed class CommandLogTests
{
    [Fact]
    public void Only_commands_that_change_nothing_are_not_logged()
    {
        const string Reading = """
            status, ready, doctor, logs, dev, usage, config, config haproxy, config prometheus, trail, trail list, trail follow, trail verify,
            cluster csr, cluster certificates, cluster describe, quorum show, setting list, user list, hsm list, certificate list, backup list, backup region list, iam account list,
            iam user list, iam key list, iam role list, iam group list, iam policy list, kms access, kms servers, kms domain-keys, kms partner list, xks list, vault list,
            kmip list-clients, kmip list-objects, kmip list-scopes, volume describe, iam provider list, iam api show, audit list, app list, app show
            """;
        var commands = File.ReadLines(Path.Combine(Repository.Folder, "docs", "reference", "commands-strongroom.md"))
            .Where(line => line.StartsWith("##", StringComparison.Ordinal))
            .Select(line => line.Split("# strongroom ")[1]);

        Assert.Equal(Reading.Split(',', StringSplitOptions.TrimEntries).Order(), commands.Where(command => !CommandLog.IsLogged(command)).Order());
    }
}
