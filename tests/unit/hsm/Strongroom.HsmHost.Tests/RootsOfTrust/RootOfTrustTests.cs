using Strongroom.HsmHost.State;
using Strongroom.Store.Trust;

namespace Strongroom.HsmHost.RootsOfTrust;

public sealed class RootOfTrustTests : IDisposable
{
    private readonly TestFolder _folder = new();

    [Fact]
    public async Task File_root_of_trust_unseals_without_input()
    {
        var trust = RootOfTrust.Of(RootOfTrustKind.File, _folder.Path, "hsm-testtesttes");
        using var made = await CreateAsync(trust, default);
        using var opened = trust.OpenUnattended();
        using var plain = opened!.Open("x", made.Seal("x", "secret"u8));
        Assert.True(plain.Span.SequenceEqual("secret"u8));
        Assert.NotNull(trust.Banner);
    }

    [Fact]
    public async Task A_file_that_others_may_read_is_refused()
    {
        var trust = RootOfTrust.Of(RootOfTrustKind.File, _folder.Path, "hsm-testtesttes");
        (await CreateAsync(trust, default)).Dispose();
        File.SetUnixFileMode(_folder.File("root.key"), UnixFileMode.UserRead | UnixFileMode.GroupRead);
        Assert.Contains("root.key", Assert.Throws<StateException>(trust.OpenUnattended).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Only_the_right_passphrase_unseals()
    {
        var trust = RootOfTrust.Of(RootOfTrustKind.Passphrase, _folder.Path, "hsm-testtesttes");
        using var made = await CreateAsync(trust, "correct horse"u8.ToArray());
        Assert.Null(trust.OpenUnattended());
        Assert.Null(await trust.UnsealAsync("correct horsf"u8.ToArray(), TestContext.Current.CancellationToken));
        using var opened = await trust.UnsealAsync("correct horse"u8.ToArray(), TestContext.Current.CancellationToken);
        using var plain = opened!.Open("x", made.Seal("x", "secret"u8));
        Assert.True(plain.Span.SequenceEqual("secret"u8));
        Assert.Null(trust.Banner);
    }

    [Fact]
    [SystemTest(Needs.Computing)]
    public async Task After_any_changed_bit_the_passphrase_no_longer_opens_the_HSM()
    {
        var trust = RootOfTrust.Of(RootOfTrustKind.Passphrase, _folder.Path, "hsm-testtesttes");
        (await CreateAsync(trust, "correct horse"u8.ToArray())).Dispose();
        var path = _folder.File("root.sealed");
        var whole = await File.ReadAllBytesAsync(path, TestContext.Current.CancellationToken);
        var refused = 0;
        for (var at = 0; at < whole.Length; at += 11)
        {
            var changed = whole.ToArray();
            changed[at] ^= (byte)(1 << (at % 8));
            await File.WriteAllBytesAsync(path, changed, TestContext.Current.CancellationToken);
            try
            {
                Assert.Null(await trust.UnsealAsync("correct horse"u8.ToArray(), TestContext.Current.CancellationToken));
            }
            catch (StateException cause)
            {
                refused++;
                Assert.Contains(path, cause.Message, StringComparison.Ordinal);
            }
        }

        Assert.True(refused > 0);
        await File.WriteAllBytesAsync(path, whole.AsMemory(0, 20), TestContext.Current.CancellationToken);
        Assert.Contains($"{path} is cut short", Assert.Throws<StateException>(trust.OpenUnattended).Message, StringComparison.Ordinal);
        File.Delete(path);
        Assert.Contains(path, Assert.Throws<StateException>(trust.OpenUnattended).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_short_passphrase_is_refused()
    {
        var trust = RootOfTrust.Of(RootOfTrustKind.Passphrase, _folder.Path, "hsm-testtesttes");
        await Assert.ThrowsAsync<StateException>(() => CreateAsync(trust, "12345678901"u8.ToArray()));
    }

    public void Dispose() => _folder.Dispose();

    private Task<RootKey> CreateAsync(RootOfTrust trust, ReadOnlyMemory<byte> passphrase) =>
        RootOfTrust.CreateAsync(new(trust.Kind, null, null, []), _folder.Path, "hsm-testtesttes", passphrase, TestContext.Current.CancellationToken);
}
