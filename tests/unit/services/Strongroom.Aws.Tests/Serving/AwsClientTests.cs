using System.Diagnostics;
using System.Text.Json.Nodes;

namespace Strongroom.Aws.Tests.Serving;

/// <summary>Runs Debian's AWS CLI and boto3 against the server on loopback.</summary>
[SystemTest(Needs.Clients)]
public sealed class AwsClientTests(ServedApi api)
{
    [Fact]
    public async Task AWS_CLI_works()
    {
        var identity = JsonNode.Parse(
            await RunAsync("/usr/bin/aws", ["--endpoint-url", api.Url.ToString(), "--output", "json", "sts", "get-caller-identity"])
        )!;
        Assert.Equal($"arn:aws:iam::{api.Account}:user/admin", identity["Arn"]!.GetValue<string>());
        Assert.Contains(
            "(CloudHsmResourceNotFoundException)",
            await RunAsync("/usr/bin/aws", ["--endpoint-url", api.Url.ToString(), "cloudhsmv2", "delete-cluster", "--cluster-id", "cluster-abcdefghijk"]),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Boto3_works_also_with_presigned_requests()
    {
        const string Script = """
            import boto3, os, sys, urllib.request
            url = sys.argv[1]
            sts = boto3.client("sts", endpoint_url=url)
            print(sts.get_caller_identity()["Arn"])
            presigned = sts.generate_presigned_url("get_caller_identity", HttpMethod="GET")
            print(urllib.request.build_opener(urllib.request.ProxyHandler({})).open(presigned).read().decode())
            session = sts.get_session_token(DurationSeconds=900)["Credentials"]
            hsm = boto3.client("cloudhsmv2", endpoint_url=url, aws_access_key_id=session["AccessKeyId"], aws_secret_access_key=session["SecretAccessKey"], aws_session_token=session["SessionToken"])
            print(hsm.describe_clusters(Filters={"states": ["ACTIVE"]})["Clusters"])
            try:
                hsm.delete_cluster(ClusterId="cluster-abcdefghijk")
            except hsm.exceptions.CloudHsmResourceNotFoundException as error:
                print(error)
            """;
        var output = await RunAsync("/usr/bin/python3", ["-c", Script, api.Url.ToString()]);
        Assert.StartsWith($"arn:aws:iam::{api.Account}:user/admin\n<GetCallerIdentityResponse", output, StringComparison.Ordinal);
        Assert.EndsWith(
            "[]\nAn error occurred (CloudHsmResourceNotFoundException) when calling the DeleteCluster operation: There is none.\n",
            output,
            StringComparison.Ordinal
        );
    }

    // The client must not use the host's AWS settings, and must not connect to AWS. All other requests go to a closed port of this machine.
    private async Task<string> RunAsync(string program, string[] arguments)
    {
        var start = new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true, RedirectStandardError = true };
        foreach (
            var name in start
                .Environment.Keys.Where(name =>
                    name.StartsWith("AWS_", StringComparison.Ordinal) || name.EndsWith("_proxy", StringComparison.OrdinalIgnoreCase)
                )
                .ToArray()
        )
        {
            start.Environment.Remove(name);
        }

        start.Environment["AWS_ACCESS_KEY_ID"] = api.Admin.Id;
        start.Environment["AWS_SECRET_ACCESS_KEY"] = api.Admin.Secret;
        start.Environment["AWS_DEFAULT_REGION"] = ServedApi.Region;
        start.Environment["AWS_EC2_METADATA_DISABLED"] = "true";
        start.Environment["http_proxy"] = start.Environment["https_proxy"] = "http://127.0.0.1:1";
        start.Environment["no_proxy"] = "127.0.0.1";
        start.Environment["AWS_CONFIG_FILE"] = start.Environment["AWS_SHARED_CREDENTIALS_FILE"] = "/dev/null";
        using var process = Process.Start(start)!;
        var errors = process.StandardError.ReadToEndAsync(TestContext.Current.CancellationToken);
        var output = await process.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken);
        await process.WaitForExitAsync(TestContext.Current.CancellationToken);
        return output + await errors;
    }
}
