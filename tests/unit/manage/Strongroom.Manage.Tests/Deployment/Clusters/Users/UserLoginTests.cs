using System.Text;
using Strongroom.Client;
using Strongroom.Deployment;
using Strongroom.Deployment.Clusters.Users;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Clusters.Users;

public sealed class UserLoginTests : IAsyncDisposable
{
    private readonly ScriptedServingHsm _site = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(Role.Admin, "ALICE", "So ALICE:secret with 7")]
    [InlineData(Role.Admin, "bob", "So bob:secret")]
    [InlineData(Role.CryptoUser, "alice", "User alice:secret")]
    [InlineData(Role.Auditor, "carl", "So carl:secret")]
    [InlineData(Role.CryptoUser, "dora", "User dora:secret with 7")]
    public async Task Login_signs_a_challenge_only_for_a_user_with_a_second_factor(Role role, string name, string login)
    {
        _site.AddUser("alice", Role.Admin, multiFactor: true);
        _site.AddUser("bob", Role.Admin);
        _site.AddUser("dora", Role.CryptoUser, multiFactor: true);
        _site.Hsm.On((BeginMfaLoginRequest _) => new BeginMfaLoginReply(new byte[] { 6 }));
        _site.Note((LoginRequest asked) => $"{(UserType)asked.UserType} {Encoding.UTF8.GetString(asked.Pin.Span)}", new LoginReply(new byte[1], 3600));
        _site.Note(
            (LoginWithMfaRequest asked) => $"{(UserType)asked.UserType} {Encoding.UTF8.GetString(asked.Pin.Span)} with {asked.Signature.Span[0]}",
            new LoginWithMfaReply(new byte[1], 3600)
        );

        await using var client = await UserLogin.LoginAsync(_site.Connect(), role, name, ["secret"u8.ToArray()], SignAsync, Cancel);

        Assert.Equal(login, _site.Calls);

        static Task<ReadOnlyMemory<byte>> SignAsync(ReadOnlyMemory<byte> challenge) =>
            Task.FromResult<ReadOnlyMemory<byte>>(new[] { (byte)(challenge.Span[0] + 1) });
    }

    [Fact]
    public async Task Only_an_auditor_is_refused_as_an_admin()
    {
        _site.AddUser("alice", Role.Admin);
        _site.AddUser("carl", Role.Auditor);

        await UserLogin.RequireAdminAsync(_site.Admin, "alice", Cancel);
        await Assert.ThrowsAsync<RefusalException>(() => UserLogin.RequireAdminAsync(_site.Admin, "CARL", Cancel));
    }

    // The forms are those of a file in NFC, in NFD, with a byte-order mark, and in UTF-16.
    [Theory]
    [InlineData("\u00FC", "\u00FC")]
    [InlineData("\u00FC u\u0308", "u\u0308")]
    [InlineData("\u00FC u\u0308 \uFEFFu\u0308", "\uFEFFu\u0308")]
    [InlineData("u u\0", "u u\0")]
    public async Task Login_sends_only_forms_that_the_hsm_does_not_derive(string forms, string expected)
    {
        List<string> sent = [];
        _site.Hsm.On<LoginRequest, LoginReply>(request =>
        {
            sent.Add(Encoding.UTF8.GetString(request.Pin.Span)["bob:".Length..]);
            throw new HsmRefusedException("", Ckr.PinIncorrect, "wrong");
        });
        byte[][] passwords = [.. forms.Split(' ').Select(Encoding.UTF8.GetBytes)];

        await Assert.ThrowsAsync<HsmRefusedException>(() => UserLogin.LoginAsync(_site.Connect(), Role.Admin, "bob", passwords, null!, Cancel));

        Assert.Equal(expected, string.Join(' ', sent));
    }

    public ValueTask DisposeAsync() => _site.DisposeAsync();
}
