using System.Text.Json;
using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.AwsClients;

/// <summary>Debian's AWS CLI in a shell that has sourced DIR/env. It is too old for the variables AWS_ENDPOINT_URL_…, so it goes through DIR/bin/aws.</summary>
[Collection(typeof(SharedDeployment))]
public sealed class EndpointTests(QuickstartDeployment deployment)
{
    [Fact]
    public void AWS_CLI_uses_this_deployment_for_every_service_after_sourcing_env()
    {
        deployment.WaitForKms();
        var status = deployment.Status().GetProperty("endpoint");
        Assert.True(status.GetProperty("is_serving").GetBoolean());
        Assert.Equal(status.GetProperty("url").GetString(), deployment.Variables["AWS_ENDPOINT_URL_STS"]);

        Assert.EndsWith(
            ":user/admin\n",
            Aws([], "sts", "get-caller-identity", "--query", "Arn", "--output", "text").MustSucceed().Output,
            StringComparison.Ordinal
        );
        Aws([], "iam", "list-users").MustFail("This is Strongroom, not AWS");
    }

    [Fact]
    public void Access_key_works_until_it_is_deleted()
    {
        deployment.Strongroom("iam", "user", "create", "app").MustSucceed();
        var key = JsonElement.Parse(deployment.Strongroom("iam", "access-key", "create", "--user", "app", "--json").MustSucceed().Output);
        var credentials = new Dictionary<string, string>
        {
            ["AWS_ACCESS_KEY_ID"] = key.GetProperty("access_key_id").GetString()!,
            ["AWS_SECRET_ACCESS_KEY"] = key.GetProperty("secret_access_key").GetString()!,
        };
        Assert.Contains(":user/app", Aws(credentials, "sts", "get-caller-identity").MustSucceed().Output, StringComparison.Ordinal);

        deployment.Strongroom("iam", "policy", "create", "p", "--user", "app", "--policy-file", "/dev/null").MustFail("the file is empty");
        Assert.Contains(credentials["AWS_ACCESS_KEY_ID"], deployment.Strongroom("iam", "access-key", "list").MustSucceed().Output, StringComparison.Ordinal);

        // The manual's example, with another account.
        var trust = Path.Combine(deployment.Dir, "trust.json");
        File.WriteAllText(
            trust,
            """{"Statement": {"Effect": "Allow", "Principal": {"AWS": "arn:aws:iam::123456789012:user/app"}, "Action": "sts:AssumeRole"}}"""
        );
        deployment.Strongroom("iam", "role", "create", "backup", "--trust-policy-file", trust).MustFail("do not exist: arn:aws:iam::123456789012:user/app");
        var account = Aws(credentials, "sts", "get-caller-identity", "--query", "Account", "--output", "text").MustSucceed().Output.Trim();
        File.WriteAllText(trust, File.ReadAllText(trust).Replace("123456789012", account, StringComparison.Ordinal));
        deployment.Strongroom("iam", "role", "create", "backup", "--trust-policy-file", trust).MustSucceed();
        deployment.Strongroom("iam", "role", "set", "backup").MustFail("Nothing would change");
        deployment.Strongroom("iam", "role", "set", "backup", "--trust-policy-file", trust, "--longest-session", "7200").MustSucceed();
        var role = JsonElement.Parse(deployment.Strongroom("iam", "role", "list", "--json").MustSucceed().Output)[0];
        Assert.Equal((7200, File.ReadAllText(trust)), (role.GetProperty("longest_session").GetInt32(), role.GetProperty("trust").GetString()));
        deployment.Strongroom("iam", "user", "delete", "app").MustSucceed();
        Aws(credentials, "sts", "get-caller-identity").MustFail("InvalidClientTokenId");
    }

    // Requests for any other host go to a closed port of this machine.
    private Finished Aws(Dictionary<string, string> credentials, params string[] arguments) =>
        Programs.Run(
            "sh",
            ["-c", "exec aws \"$@\"", "sh", .. arguments],
            new Dictionary<string, string>(deployment.Variables.Concat(credentials).GroupBy(pair => pair.Key).Select(same => same.Last()))
            {
                ["PATH"] = $"{deployment.Dir}/bin:/usr/bin:/bin",
                ["https_proxy"] = "http://127.0.0.1:1",
                ["no_proxy"] = new Uri(deployment.Variables["AWS_ENDPOINT_URL"]).Host,
                ["AWS_EC2_METADATA_DISABLED"] = "true",
            }
        );
}
