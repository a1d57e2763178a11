using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Strongroom.AdminCli.Tests.Clusters;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Stories;

namespace Strongroom.AdminCli.Tests.Migration;

/// <summary>One server is both the source and the target of a migration. It recognises each side by its access key, "own" or "other".</summary>
[Collection(typeof(AloneInProcess))]
public sealed class MigrateKmsCommandTests
{
    private const string Key = """
        {"KeyMetadata": {"Arn": "arn", "KeyId": "k", "KeySpec": "SYMMETRIC_DEFAULT", "Origin": "EXTERNAL", "KeyState": "PendingImport"}}
        """;

    private readonly ConcurrentQueue<string> _creations = [];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    // A copy that must wait for its material gets a second tag.
    [Theory]
    [InlineData("", "own CreateKeyWithId bypass=false tags=2")]
    [InlineData("--reverse", "other CreateKey bypass=false tags=2")]
    [InlineData("--material .", "own CreateKeyWithId bypass=false tags=1")]
    [InlineData("--bypass-policy-lockout-safety-check", "own CreateKeyWithId bypass=true tags=2")]
    [InlineData("--loosen", "own CreateKeyWithId bypass=false tags=2, own CreateKeyWithId bypass=false tags=2")]
    public async Task Options_decide_how_the_copy_is_created(string options, string creations)
    {
        await using var server = await ScriptedServer.StartAsync(AnswerAsync);
        using var folder = OpenFolder(server);
        await File.WriteAllBytesAsync("k.bin", new byte[32], Cancel);

        await RunAsync($"migrate kms {options}");

        Assert.Equal(creations, string.Join(", ", _creations));
    }

    [Fact]
    public async Task Same_access_key_and_region_are_accepted_for_another_endpoint()
    {
        await using var server = await ScriptedServer.StartAsync(AnswerAsync);
        using var folder = OpenFolder(server);
        Environment.SetEnvironmentVariable("OTHER_AWS_ACCESS_KEY_ID", "own");
        Environment.SetEnvironmentVariable("OTHER_AWS_ENDPOINT_URL", $"{server.Url}other");

        Assert.Contains("There is no folder missing.", await RunAsync("migrate kms --material missing"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "--loosen imports it")]
    [InlineData("--loosen", "movable")]
    public async Task Seed_of_local_kms_replaces_deleted_material_only_on_request(string option, string result)
    {
        const string Seed = """
            Keys:
              Symmetric:
                Aes:
                  - Metadata: {KeyId: 11111111-2222-4333-8444-555555555555}
                    BackingKeys: [5cdaead27fe7da2de47945d73cd6d79e36494e73802f3cd3869f1d2cb0b5d7a9]
            """;
        await using var server = await ScriptedServer.StartAsync(AnswerAsync);
        using var folder = OpenFolder(server);
        await File.WriteAllTextAsync("seed.yaml", Seed, Cancel);

        Assert.Contains(result, await RunAsync($"migrate local-kms seed.yaml --dry-run {option}"), StringComparison.Ordinal);
    }

    private static IdleFolder OpenFolder(ScriptedServer server)
    {
        return new($"{VariablesOf("AWS", "own")} {VariablesOf("OTHER_AWS", "other")}");

        string VariablesOf(string prefix, string key) =>
            $"{prefix}_ENDPOINT_URL_KMS= {prefix}_ENDPOINT_URL={server.Url} {prefix}_REGION=eu-west-1 "
            + $"{prefix}_ACCESS_KEY_ID={key} {prefix}_SECRET_ACCESS_KEY=s";
    }

    private static async Task<string> RunAsync(string line)
    {
        var output = new CommandOutput();
        await output.CollectAsync(() => CommandRun.RunAsync(RealCommands.Root, line.Split(' ', StringSplitOptions.RemoveEmptyEntries), Cancel));
        return $"{output}";
    }

    // Each side has one key without tags, and refuses to create another.
    private async Task AnswerAsync(HttpContext context)
    {
        var operation = context.Request.Headers["X-Amz-Target"].ToString().Split('.')[^1];
        var answer = operation switch
        {
            "ListKeys" => """{"Keys": [{"KeyArn": "arn", "KeyId": "k"}]}""",
            "DescribeKey" => Key,
            _ => "{}",
        };
        if (operation is "CreateKey" or "CreateKeyWithId")
        {
            var input = (await JsonNode.ParseAsync(context.Request.Body, cancellationToken: context.RequestAborted))!;
            var side = context.Request.Headers.Authorization.ToString().Split('=', '/')[1];
            _creations.Enqueue($"{side} {operation} bypass={input["BypassPolicyLockoutSafetyCheck"]} tags={input["Tags"]!.AsArray().Count}");
            context.Response.StatusCode = StatusCodes.Status400BadRequest;
            answer =
                (string?)input["NewKeyId"] == "k"
                    ? """{"__type": "AlreadyExistsException", "message": "The id belonged to a deleted key."}"""
                    : """{"__type": "AccessDeniedException", "message": "No more keys."}""";
        }

        await context.Response.WriteAsync(answer, context.RequestAborted);
    }
}
