using System.Text;
using System.Text.Json;
using Strongroom.AdminCli.Iam;
using Strongroom.Deployment;
using Strongroom.Files;

namespace Strongroom.AdminCli.Tests.Iam;

public sealed class PolicyFileTests : IDisposable
{
    private const string Strict = """{"Version": "2012-10-17", "Statement": []}""";

    private readonly TemporaryDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task File_must_exist_and_may_have_one_mebibyte()
    {
        await Assert.ThrowsAsync<RefusalException>(() => PolicyFile.ReadAsync(_folder["missing"], TestContext.Current.CancellationToken));
        await Assert.ThrowsAsync<RefusalException>(() => ReadAsync(Encoding.UTF8.GetBytes(Strict.PadRight((1 << 20) + 1))));

        Assert.Equal(Strict, (await ReadAsync(Encoding.UTF8.GetBytes(Strict.PadRight(1 << 20)))).TrimEnd());
    }

    [Fact]
    public async Task A_strict_document_stays_as_it_is() => Assert.Equal(Strict, await ReadAsync(Encoding.UTF8.GetBytes(Strict)));

    [Fact]
    public async Task Comments_and_trailing_commas_are_removed_because_AWS_clients_refuse_them()
    {
        var policy = await ReadAsync(Encoding.Unicode.GetBytes("\uFEFF// Prüfung\n{\"Version\": \"2012-10-17\", \"Id\": \"Prüfung\",}"));
        using var document = JsonDocument.Parse(policy);
        Assert.Equal("Prüfung", document.RootElement.GetProperty("Id").GetString());
        Assert.DoesNotContain("//", policy, StringComparison.Ordinal);
        Assert.Contains("Prüfung", policy, StringComparison.Ordinal);
    }

    // Replaced letters would leave a Deny that never matches.
    [Fact]
    public async Task A_document_in_another_encoding_is_refused() =>
        Assert.Contains(
            "Save it as UTF-8",
            (await Assert.ThrowsAsync<UnreadableTextException>(() => ReadAsync(Encoding.Latin1.GetBytes("{\"Id\": \"Prüfung\"}")))).Message,
            StringComparison.Ordinal
        );

    [Fact]
    public async Task A_mistake_is_reported_with_its_line() =>
        Assert.Contains(
            "policy.json, line 2: not valid JSON",
            (await Assert.ThrowsAsync<RefusalException>(() => ReadAsync("{\"Id\": \"a\"\n\"Version\": 1}"u8.ToArray()))).Message,
            StringComparison.Ordinal
        );

    private async Task<string> ReadAsync(byte[] saved)
    {
        await File.WriteAllBytesAsync(_folder["policy.json"], saved);
        return await PolicyFile.ReadAsync(_folder["policy.json"], default);
    }
}
