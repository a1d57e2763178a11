using System.Net;
using Strongroom.AdminCli.Quickstart;
using Strongroom.AdminCli.Terminal;
using Strongroom.AdminCli.Tests.Clusters;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.Deployment;
using Strongroom.Deployment.Servers.Endpoint.Certifying;

namespace Strongroom.AdminCli.Tests.Quickstart;

[Collection(typeof(AloneInProcess))]
public sealed class FirstEncryptionTests
{
    // The wrapper `aws` is a link to the shell, so `aws kms` runs this script.
    private const string Kms = """
        PATH=/usr/bin:/bin
        echo "$1 $3 $AWS_REGION" >>calls
        case $1 in
        create-key) echo the-key ;;
        encrypt) base64 message.txt ;;
        decrypt) cat message.encrypted damage | base64 ;;
        esac
        """;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Example_needs_the_real_cli_creates_its_key_once_and_checks_the_plaintext()
    {
        using var folder = new IdleFolder("PATH=dir/bin:tools");
        using var transcript = new Transcript(folder.Layout.QuickstartLog, showsDetails: false);
        var example = new FirstEncryption(folder.Layout);
        var files = Directory.CreateDirectory("dir/customer/first-encryption").FullName;
        new EndpointSetup(folder.Layout, TimeProvider.System).CreateIfMissing(IPAddress.Loopback, region: "eu-west-1");
        File.Delete("dir/bin/aws");
        File.CreateSymbolicLink("dir/bin/aws", "/bin/sh");
        await File.WriteAllTextAsync("dir/strongroom.json", """{"format": 1, "clusters": [], "hsms": []}""", Cancel);
        await File.WriteAllTextAsync($"{files}/kms", Kms, Cancel);
        await File.WriteAllTextAsync($"{files}/damage", "", Cancel);

        await example.ShowAsync(transcript, Cancel);
        Assert.False(File.Exists($"{files}/calls"));
        var log = await File.ReadAllTextAsync(folder.Layout.QuickstartLog, Cancel);
        Assert.Contains("The AWS CLI is not installed", log, StringComparison.Ordinal);

        Directory.CreateDirectory("tools");
        await File.WriteAllTextAsync("tools/aws", "", Cancel);
        await example.ShowAsync(transcript, Cancel);
        Assert.Matches(
            @"(?s)\$ aws kms create-key .+\$ aws kms encrypt --key-id the-key .+\$ aws kms decrypt .+\nok  the AWS CLI encrypted a text",
            await File.ReadAllTextAsync(folder.Layout.QuickstartLog, Cancel)
        );
        await File.WriteAllTextAsync($"{files}/damage", "more", Cancel);
        await Assert.ThrowsAsync<RefusalException>(() => example.ShowAsync(transcript, Cancel));

        const string Round = "encrypt the-key eu-west-1\ndecrypt fileb://message.encrypted eu-west-1\n";
        Assert.Equal($"create-key quickstart eu-west-1\n{Round}{Round}", await File.ReadAllTextAsync($"{files}/calls", Cancel));
    }
}
