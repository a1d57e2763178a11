using System.Runtime.InteropServices;
using System.Text;
using Strongroom.EndToEnd.Tests.Machine;
using Strongroom.EndToEnd.Tests.Pkcs11Binding;

namespace Strongroom.EndToEnd.Tests.Library;

/// <summary>
/// Programs that pass 12 zero bytes as the IV of AES-GCM: those written for CloudHSM, which read the generated IV back, and those that intend the zeros as the
/// IV. Tested with and without <c>configure-pkcs11 --enable-zero-gcm-iv</c>.
/// </summary>
[Collection(typeof(SharedDeployment))]
public sealed class ZeroIvTests(QuickstartDeployment deployment) : IDisposable
{
    private static readonly byte[] Data = "a message of some length"u8.ToArray();
    private static readonly CkAttribute Session = CkAttribute.Of(Cka.Token, false);
    private static readonly CkAttribute[] Unwrapped = [CkAttribute.Of(Cka.Class, Ck.SecretKey), CkAttribute.Of(Cka.KeyType, Ck.Aes), Session];

    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public void Generated_iv_is_written_back_by_encryption_and_wrapping()
    {
        using var token = Token.Of(deployment);
        var key = Aes(token);
        var (whole, parts, wrapping) = (Zeros(), Zeros(), Zeros());
        var ciphertext = token.Encrypt(Gcm(whole), key, Data).Output;
        Assert.Equal(Data, token.Decrypt(Gcm(whole), key, ciphertext).Output);

        var output = new MemoryStream();
        Assert.Equal(Ck.Ok, token.InParts("C_Encrypt", Gcm(parts), key, Data.Chunk(7), output.Write));
        Assert.Equal(Data, token.Decrypt(Gcm(parts), key, output.ToArray()).Output);

        var wrapped = token.Wrap(Gcm(wrapping), key, Aes(token)).Wrapped;
        Assert.Equal(Ck.Ok, token.Unwrap(Gcm(wrapping), key, wrapped, Unwrapped).Rv);
        Assert.Equal(4, new[] { Zeros(), whole, parts, wrapping }.Select(Convert.ToHexString).Distinct().Count());
    }

    [Fact]
    public void Zeros_are_used_as_the_IV_when_the_option_is_set()
    {
        using var token = Token.Of(
            deployment.Module,
            deployment.Pin,
            "STRONGROOM_PKCS11_CONFIG",
            LibraryConfiguration.Write(_scratch, deployment, "--enable-zero-gcm-iv")
        );
        var (key, iv) = (Aes(token), Zeros());
        var ciphertext = token.Encrypt(Gcm(iv), key, Data).Output;
        Assert.Equal(Data, token.Decrypt(Gcm(Zeros()), key, ciphertext).Output);
        var wrapped = token.Wrap(Gcm(iv), Aes(token), key);
        Assert.Equal((Ck.Ok, Convert.ToHexString(Zeros())), (wrapped.Rv, Convert.ToHexString(iv)));
    }

    // The manual's program, for data whose IV nobody read back.
    [Fact]
    public void Program_in_the_manual_finds_a_lost_IV()
    {
        var (label, iv) = ($"lost-iv-{Guid.NewGuid():N}", Zeros());
        _scratch.Write("find_iv.py", ManualPage.Examples("reference/pkcs11.md", "Find a lost IV")[0].Text);
        using var token = Token.Of(deployment);
        var key = Aes(token, CkAttribute.Of(Cka.Token, true), CkAttribute.Of(Cka.Label, Encoding.UTF8.GetBytes(label)));
        try
        {
            File.WriteAllBytes(_scratch["message.enc"], token.Encrypt(Gcm(iv), key, Data).Output);
            var found = Programs.Run("/usr/bin/python3", ["find_iv.py", label, "message.enc"], deployment.Variables, folder: _scratch.Folder).MustSucceed();
            Assert.Equal(Convert.ToHexStringLower(iv), found.Output.Trim());
            Programs
                .Run("/usr/bin/python3", ["find_iv.py", label, "message.enc", "00"], deployment.Variables, folder: _scratch.Folder)
                .MustFail("other associated data");
        }
        finally
        {
            token.Destroy(key);
        }
    }

    private static ulong Aes(Token token, params CkAttribute[] more)
    {
        CkAttribute[] uses = [.. new[] { Cka.Encrypt, Cka.Decrypt, Cka.Wrap, Cka.Unwrap }.Select(use => CkAttribute.Of(use, true))];
        var (rv, key) = token.Generate(new Mechanism(Ckm.AesKeyGen), [CkAttribute.Of(Cka.ValueLen, 32UL), .. uses, .. more.Length > 0 ? more : [Session]]);
        Assert.Equal(Ck.Ok, rv);
        return key;
    }

    private static byte[] Zeros() => GC.AllocateArray<byte>(12, pinned: true);

    // The IV is pinned, so that the library can write into it.
    private static Mechanism Gcm(byte[] iv) =>
        new(Ckm.AesGcm, m => m.Words(Marshal.UnsafeAddrOfPinnedArrayElement(iv, 0), iv.Length, iv.Length * 8, 0, 0, 128));
}
