using System.Text.Json.Nodes;

namespace Strongroom.Kms.Tests.Seeds;

/// <summary>CreateKeyWithId. These tests have their own KMS, because one of them lets days pass.</summary>
[SystemTest(Needs.Processes)]
public sealed class ChosenIdTests : IAsyncLifetime
{
    private const string OtherRegion = "yy-north-1";
    private readonly KmsWorld _world = new();

    public ValueTask InitializeAsync() => _world.InitializeAsync();

    public ValueTask DisposeAsync() => _world.DisposeAsync();

    [Fact]
    public async Task Key_gets_the_chosen_id_only_if_no_key_has_or_had_it()
    {
        var id = Guid.NewGuid().ToString();
        var answers = await Task.WhenAll(new[] { KmsWorld.Region, OtherRegion, KmsWorld.Region, OtherRegion }.Select(region => CreateAsync(id, region)));
        Assert.Equal(["AlreadyExistsException", "AlreadyExistsException", "AlreadyExistsException", "OK"], answers.Select(one => one.Result).Order());
        var arn = (string)answers.Single(one => one.Result == "OK").Ok["KeyMetadata"]!["Arn"]!;
        var region = arn.Split(':')[3];
        Assert.Equal(_world.Arn(id, region), arn);
        Assert.Equal("OK", (await _world.CallAsync("Encrypt", new JsonObject { ["KeyId"] = arn, ["Plaintext"] = "aGk=" }, region)).Result);

        Assert.Equal("OK", (await _world.CallAsync("ScheduleKeyDeletion", new JsonObject { ["KeyId"] = id, ["PendingWindowInDays"] = 7 }, region)).Result);
        _world.PassUntil(TimeSpan.FromDays(8));
        await _world.Kms.DoDueAsync(TestContext.Current.CancellationToken);
        Assert.Equal("NotFoundException", (await _world.CallAsync("DescribeKey", new JsonObject { ["KeyId"] = id }, region)).Result);
        var again = await CreateAsync(id, region);
        Assert.Equal("AlreadyExistsException", again.Result);
        Assert.Contains("belonged to a deleted key", again.Message, StringComparison.Ordinal);

        var multiRegion = $"mrk-{Guid.NewGuid():N}";
        foreach (var wrong in (string[])["1", Guid.NewGuid().ToString().ToUpperInvariant(), multiRegion, "alias/name"])
        {
            Assert.Equal("ValidationException", (await CreateAsync(wrong, region)).Result);
        }

        Assert.Equal("OK", (await _world.CallAsync("CreateKeyWithId", new JsonObject { ["NewKeyId"] = multiRegion, ["MultiRegion"] = true })).Result);
        var creator = _world.AddUser("creator", """{"Statement":[{"Effect":"Allow","Action":"kms:CreateKey","Resource":"*"}]}""");
        var refused = await _world.CallAsync(creator, "CreateKeyWithId", new JsonObject { ["NewKeyId"] = id });
        Assert.Contains("not authorized to perform: kms:CreateKeyWithId", refused.Message, StringComparison.Ordinal);
    }

    private Task<Answer> CreateAsync(string id, string region) => _world.CallAsync("CreateKeyWithId", new JsonObject { ["NewKeyId"] = id }, region);
}
