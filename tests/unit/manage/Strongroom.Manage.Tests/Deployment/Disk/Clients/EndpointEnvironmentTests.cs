using System.Diagnostics;
using System.Net;
using Strongroom.Aws.Clients;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Clients;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Servers.Endpoint.Certifying;

namespace Strongroom.Manage.Tests.Deployment.Disk.Clients;

public sealed class EndpointEnvironmentTests : EmptyDeployment
{
    public EndpointEnvironmentTests() => new EndpointFiles(Layout).CreateFolder();

    [Fact]
    public void Write_exports_the_endpoint_and_keeps_the_key_private()
    {
        EndpointEnvironment.Write(Layout, "https://127.0.0.1:2226", "xx-test-1", ("ID", "top secret"));

        var lines = File.ReadAllLines(At("endpoint/env"));
        Assert.Contains("export AWS_ACCESS_KEY_ID=ID", lines);
        Assert.Contains("export AWS_SECRET_ACCESS_KEY='top secret'", lines);
        Assert.Contains("export AWS_ENDPOINT_URL=https://127.0.0.1:2226", lines);
        Assert.Contains("export AWS_REGION=xx-test-1", lines);
        Assert.Equal(PrivateFile.OwnerOnly, File.GetUnixFileMode(At("endpoint/env")));
        Assert.True(File.GetUnixFileMode(At("bin/aws")).HasFlag(UnixFileMode.UserExecute));
        Assert.Contains("/endpoint/env", Text("env"), StringComparison.Ordinal);
        Assert.Equal(ShellEnvironment.FirstLines(Layout), File.ReadAllLines(At("env"))[1..^1]);
        Assert.Equal("755", Convert.ToString((int)File.GetUnixFileMode(At("bin/aws")), 8));
        Assert.DoesNotContain("AWS_ENDPOINT_URL_KMS", Text("bin/aws"), StringComparison.Ordinal);
    }

    [Fact]
    public void Write_for_chosen_services_leaves_the_other_endpoints_alone()
    {
        EndpointEnvironment.Write(Layout, "https://127.0.0.1:2226", "xx-test-1", ("ID", "secret"));

        EndpointEnvironment.Write(Layout, "https://127.0.0.1:2226", "xx-test-1", null, ["KMS", "CLOUDHSM_V2"]);

        var lines = File.ReadAllLines(At("endpoint/env"));
        Assert.Contains("export AWS_ENDPOINT_URL_KMS=https://127.0.0.1:2226", lines);
        Assert.Contains("unset AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY", lines);
        Assert.DoesNotContain("AWS_ENDPOINT_URL=", Text("endpoint/env"), StringComparison.Ordinal);
        Assert.Contains("kms | cloudhsmv2)", Text("bin/aws"), StringComparison.Ordinal);
    }

    [Fact]
    public void Write_overrides_each_variable_that_the_shell_may_have_set()
    {
        EndpointEnvironment.Write(Layout, "https://127.0.0.1:7", "xx-test-1", ("ID", "secret"));

        Assert.Equal(
            """
            unset AWS_SESSION_TOKEN AWS_SECURITY_TOKEN AWS_PROFILE AWS_DEFAULT_PROFILE
            export AWS_ACCESS_KEY_ID=ID
            export AWS_SECRET_ACCESS_KEY=secret
            export AWS_REGION=xx-test-1
            export AWS_DEFAULT_REGION="$AWS_REGION"
            export AWS_ENDPOINT_URL=https://127.0.0.1:7
            export AWS_ENDPOINT_URL_STS="$AWS_ENDPOINT_URL"
            export AWS_ENDPOINT_URL_CLOUDHSM_V2="$AWS_ENDPOINT_URL"
            export AWS_ENDPOINT_URL_KMS="$AWS_ENDPOINT_URL"
            export AWS_IGNORE_CONFIGURED_ENDPOINT_URLS=false
            export AWS_CA_BUNDLE="$STRONGROOM_DIR/client/endpoint-ca.crt"
            """,
            Exported()
        );

        EndpointEnvironment.Write(Layout, "https://127.0.0.1:7", "xx-test-1", null, ["KMS"]);

        Assert.EndsWith(
            """
            export AWS_REGION=xx-test-1
            export AWS_DEFAULT_REGION="$AWS_REGION"
            export AWS_ENDPOINT_URL_KMS=https://127.0.0.1:7
            export AWS_IGNORE_CONFIGURED_ENDPOINT_URLS=false
            """,
            Exported(),
            StringComparison.Ordinal
        );

        string Exported() => string.Join('\n', File.ReadAllLines(At("endpoint/env")).Skip(1));
    }

    [Theory]
    [InlineData(false, false, "")]
    [InlineData(true, false, "KMS")]
    [InlineData(true, true, "KMS")]
    [InlineData(false, true, "STS CLOUDHSM_V2 KMS IAM")]
    public void Development_mode_exports_a_dummy_key_and_the_chosen_endpoints(bool onlyKms, bool onlyOwn, string services)
    {
        EndpointEnvironment.Write(Layout);
        Assert.False(Has("endpoint/env"));
        new EndpointFiles(Layout).Write(new(1, "127.0.0.1", 7, "xx-test-1", PlainHttp: true));
        (DevelopmentRecord.Default with { SetsOnlyKmsEndpoint = onlyKms, SetsOnlyOwnEndpoints = onlyOwn }).Write(Layout);

        EndpointEnvironment.Write(Layout);

        var lines = File.ReadAllLines(At("endpoint/env"));
        var chosen = lines.Select(line => line.Split('=')).Where(parts => parts is [_, "http://127.0.0.1:7"]).Select(parts => parts[0]);
        Assert.Equal(services, string.Join(' ', chosen.Select(name => name["export AWS_ENDPOINT_URL".Length..].TrimStart('_'))));
        Assert.Contains("export AWS_ACCESS_KEY_ID=test", lines);
        Assert.Contains("export AWS_SECRET_ACCESS_KEY=test", lines);
    }

    [Fact]
    public void Variables_and_the_file_have_the_key_of_the_administrator()
    {
        Refused("has no endpoint", () => EndpointEnvironment.Variables(Layout));
        Refused(EndpointFiles.NoEndpointRefusal(Layout).Message, () => EndpointEnvironment.KmsAccessOf(Layout, _ => null));
        var (id, secret) = CreateEndpoint();

        Assert.Equal(
            $"""
            AWS_ACCESS_KEY_ID={id}
            AWS_CA_BUNDLE={At("client/endpoint-ca.crt")}
            AWS_DEFAULT_REGION=xx-test-1
            AWS_ENDPOINT_URL=https://127.0.0.1:7
            AWS_IGNORE_CONFIGURED_ENDPOINT_URLS=false
            AWS_PROFILE=
            AWS_REGION=xx-test-1
            AWS_SECRET_ACCESS_KEY={secret}
            AWS_SESSION_TOKEN=
            """,
            string.Join('\n', EndpointEnvironment.Variables(Layout).Select(pair => $"{pair.Key}={pair.Value}").Order(StringComparer.Ordinal))
        );
        Assert.Contains($"export AWS_ACCESS_KEY_ID={id}\n", Text("endpoint/env"), StringComparison.Ordinal);
        Assert.Contains(secret, Text("endpoint/env"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("other", "https://127.0.0.1:7", null, true)]
    [InlineData("own", "https://127.0.0.1:8", "xx-shell-1", true)]
    [InlineData("other", "https://kms.test:7/", null, true)]
    [InlineData("other", "https://kms.test", null, true)]
    [InlineData("", "https://127.0.0.1:7", null, false)]
    public void KmsAccessOf_takes_the_credentials_and_the_region_from_a_shell_of_this_deployment(string key, string url, string? region, bool isUsed)
    {
        var (id, secret) = CreateEndpoint();
        Dictionary<string, string?> shell = new()
        {
            ["AWS_ACCESS_KEY_ID"] = key == "own" ? id : key,
            ["AWS_SECRET_ACCESS_KEY"] = "typed",
            ["AWS_SESSION_TOKEN"] = "token",
            ["AWS_ENDPOINT_URL_KMS"] = url,
            ["AWS_DEFAULT_REGION"] = region,
            ["AWS_CA_BUNDLE"] = At("foreign.crt"),
        };

        var access = EndpointEnvironment.KmsAccessOf(Layout, shell.GetValueOrDefault);

        var ofFile = new KmsAccess(new("https://127.0.0.1:7"), "xx-test-1", id, secret, null, At("client/endpoint-ca.crt"));
        var ofShell = ofFile with { Region = region ?? ofFile.Region, AccessKeyId = shell["AWS_ACCESS_KEY_ID"]!, Secret = "typed", SessionToken = "token" };
        Assert.Equal(isUsed ? ofShell : ofFile, access);
    }

    // The only other program on PATH is an aws that prints its arguments.
    [Fact]
    public async Task Wrapper_gives_the_endpoint_to_the_next_aws_only_for_the_chosen_services()
    {
        EndpointEnvironment.Write(Layout, "https://127.0.0.1:7", "xx-test-1", null, ["KMS"]);
        const string Script = """
            mkdir next && ln -s "$(command -v grep)" next/grep && printf '#!/bin/sh\necho "$@"\n' > next/aws && chmod +x next/aws || exit
            unset AWS_ENDPOINT_URL
            export PATH="$PWD/bin:$PWD/next" AWS_ENDPOINT_URL_KMS=own
            /bin/sh bin/aws --debug --region=r --output json kms list-keys
            /bin/sh bin/aws --profile kms s3 ls kms
            AWS_ENDPOINT_URL=all /bin/sh bin/aws s3 ls
            """;

        using var shell = Process.Start(new ProcessStartInfo("/bin/sh", ["-c", Script]) { WorkingDirectory = Layout.Root, RedirectStandardOutput = true })!;
        var output = await shell.StandardOutput.ReadToEndAsync(Cancel);
        await shell.WaitForExitAsync(Cancel);

        Assert.Equal("--endpoint-url own --debug --region=r --output json kms list-keys\n--profile kms s3 ls kms\n--endpoint-url all s3 ls\n", output);
    }

    [Theory]
    [InlineData("AWS_PROFILE", "https://127.0.0.1:7", false, true)]
    [InlineData("AWS_DEFAULT_PROFILE", "https://127.0.0.1:7", false, true)]
    [InlineData("AWS_ACCESS_KEY_ID", "https://127.0.0.1:7", false, false)]
    [InlineData("AWS_ACCESS_KEY_ID", "https://KMS.test:7", false, false)]
    [InlineData("AWS_ACCESS_KEY_ID", "https://other.test:7", false, true)]
    [InlineData("AWS_ACCESS_KEY_ID", "https://kms.test:7", true, true)]
    [InlineData("AWS_ACCESS_KEY_ID", "https://127.0.0.1:8", false, true)]
    [InlineData("AWS_ACCESS_KEY_ID", "https://kms.test:8", false, true)]
    public void Credentials_are_refused_unless_they_are_a_key_for_this_endpoint(string variable, string url, bool isDrill, bool isRefused)
    {
        CreateEndpoint();
        var files = new EndpointFiles(Layout);
        files.Write(files.Read()! with { IsOfDrill = isDrill });
        Dictionary<string, string?> shell = new()
        {
            [variable] = "other",
            ["AWS_SECRET_ACCESS_KEY"] = "typed",
            ["AWS_ENDPOINT_URL"] = url,
        };

        if (isRefused)
        {
            Refused($"{variable} is set", () => EndpointEnvironment.KmsAccessOf(Layout, shell.GetValueOrDefault));
        }
        else
        {
            Assert.Equal("other", EndpointEnvironment.KmsAccessOf(Layout, shell.GetValueOrDefault).AccessKeyId);
        }
    }

    [Fact]
    public void Shell_is_used_when_the_administrator_has_no_key()
    {
        new EndpointFiles(Layout).Write(new(1, "127.0.0.1", 7, "xx-test-1", PlainHttp: true));

        Dictionary<string, string?> shell = new() { ["AWS_ACCESS_KEY_ID"] = "other", ["AWS_SECRET_ACCESS_KEY"] = "typed" };
        Assert.Equal("other", EndpointEnvironment.KmsAccessOf(Layout, shell.GetValueOrDefault).AccessKeyId);
        Refused("has no access key", () => EndpointEnvironment.Variables(Layout));
    }

    [Fact]
    public void Cluster_for_production_gets_no_dummy_key_from_a_file_of_development_mode()
    {
        Deploy();
        new EndpointFiles(Layout).Write(new(1, "127.0.0.1", 7, "xx-test-1", PlainHttp: true));
        DevelopmentRecord.Default.Write(Layout);

        EndpointEnvironment.Write(Layout);

        Assert.Contains("unset AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY", File.ReadAllLines(At("endpoint/env")));
    }

    // PATH has no aws at first, and then one that prints its arguments.
    [Fact]
    public async Task Wrapper_reports_a_missing_aws_and_skips_options_without_a_value()
    {
        EndpointEnvironment.Write(Layout, "https://127.0.0.1:7", "xx-test-1", null, ["KMS"]);
        const string Script = """
            mkdir next && ln -s "$(command -v grep)" next/grep || exit
            unset AWS_ENDPOINT_URL
            run() { PATH="$PWD/next" AWS_ENDPOINT_URL_KMS=own /bin/sh bin/aws "$@" 2>&1; }
            run kms; echo "status $?"
            printf '#!/bin/sh\necho "$@"\n' > next/aws && chmod +x next/aws || exit
            for option in --debug --no-paginate --cli-auto-prompt --region=r; do run $option kms; done
            """;
        var start = new ProcessStartInfo("/bin/sh", ["-c", Script]) { WorkingDirectory = Layout.Root };
        start.RedirectStandardOutput = true;

        using var shell = Process.Start(start)!;
        var lines = (await shell.StandardOutput.ReadToEndAsync(Cancel)).TrimEnd().Split('\n');
        await shell.WaitForExitAsync(Cancel);

        Assert.StartsWith("aws: the AWS CLI is not installed", lines[0], StringComparison.Ordinal);
        Assert.Equal("status 127", lines[1]);
        string[] options = ["--debug", "--no-paginate", "--cli-auto-prompt", "--region=r"];
        Assert.Equal(options.Select(option => $"--endpoint-url own {option} kms"), lines.Skip(2));
    }

    private (string Id, string Secret) CreateEndpoint()
    {
        new EndpointSetup(Layout, TimeProvider.System).CreateIfMissing(IPAddress.Loopback, 7, "xx-test-1", names: "kms.test");
        var key = Assert.Single(Assert.Single(new EndpointFiles(Layout).Identities.Read().Record.Users).Keys);
        return (key.Id, key.Secret);
    }
}
