using System.Text.Json.Nodes;
using Strongroom.AdminCli.KmipServing;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Kms;
using Strongroom.AdminCli.Tests.Terminal;
using Strongroom.Deployment.Servers.KmipServing;

namespace Strongroom.AdminCli.Tests.KmipServing;

[Collection(typeof(AloneInProcess))]
public sealed class KmipCommandTests
{
    [Fact]
    public async Task Lists_have_each_member_in_its_own_column()
    {
        const string Objects = """
            {"Objects": [{"ObjectId": "1", "Scope": "s", "Names": ["a\u001b", "b"], "ObjectType": "SymmetricKey", "Algorithm": "AES", "State": "Destroyed",
                          "CreationDate": 86400, "DeletionDate": 172800, "UniqueIdentifier": "old"},
                         {"ObjectId": "2", "Scope": "t", "ObjectType": "SecretData", "State": "Active", "UniqueIdentifier": "2"}]}
            """;
        const string Clients = """
            {"Clients": [{"ClientName": "db", "UserName": "ann", "UserExists": true, "Scope": "s", "KeyId": "arn:key/k1",
                          "Certificates": [{"NotAfter": 172800, "Fingerprint": "aa", "LastUsedDate": 86400}]},
                         {"ClientName": "old", "UserName": "bob", "Scope": "t", "KeyId": "k2", "Certificates": [{"Fingerprint": "bb"}]}]}
            """;
        const string Scopes = """{"Scopes": [{"Scope": "s", "ClientCount": 2, "ObjectCount": 3, "KeyIds": ["k1", "k2"], "ScopeArn": "arn"}]}""";
        await using var kms = new ScriptedKms();

        Assert.Equal(
            """
            id scope names type algorithm state created deletion imported as
            1 s a?, b SymmetricKey AES Destroyed 1970-01-02 00:00:00Z 1970-01-03 00:00:00Z old
            2 t SecretData Active
            """,
            (await kms.RunAsync("kmip object list --scope s --destroyed", Objects)).Text
        );
        Assert.Equal("""ListKmipObjects {"Scope":"s","OnlyDestroyed":true}""", kms.Requests);

        (await kms.RunAsync("kmip client list --json", Clients)).AssertJson(
            """
            [{"name": "db", "user": "ann", "scope": "s", "expires": "1970-01-03T00:00:00Z", "fingerprint": "aa", "kms_key": "k1",
              "last_used": "1970-01-02T00:00:00Z"},
             {"name": "old", "user": "bob (deleted)", "scope": "t", "expires": "", "fingerprint": "bb", "kms_key": "k2", "last_used": ""}]
            """
        );
        (await kms.RunAsync("kmip scope list --json", Scopes)).AssertJson(
            """[{"name": "s", "clients": 2, "objects": 3, "kms_keys": ["k1", "k2"], "arn": "arn"}]"""
        );
    }

    [Fact]
    public async Task Changes_send_their_options_and_say_what_is_left_to_do()
    {
        const string Locked = """{"ObjectId": "1", "Scope": "s", "State": "Active", "ForbidsGet": true}""";
        await using var kms = new ScriptedKms();

        Assert.Equal(
            $"""
            ok 1 of the scope s is destroyed. You can undo this until 1970-01-02 00:00:00Z:
            $ strongroom kmip object restore --dir {kms.Folder} 1 --scope s
            """,
            (await kms.RunAsync("kmip object delete 1 --scope s", """{"ObjectId": "1", "Scope": "s", "DeletionDate": 86400}""")).Text
        );
        Assert.Equal("""DestroyKmipObject {"ObjectId":"1","Scope":"s","Force":false}""", kms.Requests);

        const string Renamed = """{"ObjectId": "1", "Scope": "s", "State": "Deactivated", "LostNames": ["a", "b"]}""";
        Assert.Equal(
            $"""
            ok 1 is restored in the scope s, with the state Deactivated
            Some clients accept only active keys. To undo the revocation too:
            $ strongroom kmip object restore --dir {kms.Folder} 1 --activate --scope s
            2> It has lost these names, because other objects have them now: a, b
            """,
            (await kms.RunAsync("kmip object restore 1 --scope s --without-taken-names", Renamed)).Text
        );
        Assert.Equal("""RestoreKmipObject {"ObjectId":"1","Scope":"s","Activate":false,"AllowGet":false,"KeepNames":false}""", kms.Requests);

        Assert.Equal(
            "2> 1 is Active, but clients can't fetch it: it is sensitive or not extractable. To undo that, add --allow-get.",
            (await kms.RunAsync("kmip object restore 1 --scope s --activate", Locked)).Text
        );
        Assert.Equal(
            "2> strongroom: 1 was generated as sensitive or not extractable, and stays so. Its state is Active.\n[exit 1]",
            (await kms.RunAsync("kmip object restore 1 --scope s --allow-get", Locked)).Text
        );
        Assert.Equal("""RestoreKmipObject {"ObjectId":"1","Scope":"s","Activate":false,"AllowGet":true,"KeepNames":true}""", kms.Requests);

        var moved = await kms.RunAsync("kmip scope set s --kms-key k", """{"Scope": "s", "After": "7"}""", """{"Scope": "s"}""");
        Assert.StartsWith("ok all objects of the scope s are encrypted under k\nMake a backup", moved.Text, StringComparison.Ordinal);
        Assert.Equal(
            """
            MoveKmipScope {"Scope":"s","KeyId":"k"}
            MoveKmipScope {"Scope":"s","KeyId":"k","After":"7"}
            """,
            kms.Requests
        );

        var revoked = await kms.RunAsync("kmip client revoke db --fingerprint AB:CD", "{}", """{"Clients": [{"ClientName": "other"}]}""");
        Assert.Equal("ok the client db is revoked; its objects are kept", revoked.Text);
        Assert.StartsWith("""RevokeKmipClient {"ClientName":"db","Fingerprint":"abcd"}""", kms.Requests, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("kmip client list", """{"Clients": []}""")]
    [InlineData("kmip scope list", """{"Scopes": []}""")]
    [InlineData("kmip object delete 1", """{"ObjectId": "1", "Scope": "s", "DeletionDate": 86400}""")]
    public async Task Throttled_request_is_repeated(string line, string answer)
    {
        await using var kms = new ScriptedKms();
        var expected = await kms.RunAsync(line, answer);
        var request = kms.Requests;

        var printed = await kms.RunAsync(line, ScriptedKms.Throttled, answer);

        Assert.Equal((expected.Text, $"{request}\n{request}"), (printed.Text, kms.Requests));
    }

    [Fact]
    public async Task New_client_is_printed_with_the_settings_of_its_product()
    {
        var settings = new KmipConfiguration("kms.test", 5697, "/out/ca.crt", "/own/client.crt", "/own/client.key", "/own/client.pem");
        var client = new EnrolledKmipClient("db", "ann", "s", "new", DateTimeOffset.UnixEpoch, ["old"], settings, "allow it");
        var line = "kmip client renew db --for pykmip --dir /srv";

        var json = await Printed.OfAsync(() => KmipClientCommands.Print(RealCommands.Root.Parse($"{line} --json"), client));
        var text = await Printed.OfAsync(() => KmipClientCommands.Print(RealCommands.Root.Parse(line), client));

        json.AssertJson(
            $$"""
            {"name": "db", "user": "ann", "scope": "s", "fingerprint": "new", "expires": "1970-01-01T00:00:00Z", "host": "kms.test", "port": 5697,
             "folder": "/out", "configuration": {{JsonValue.Create(settings.LinesFor("pykmip")).ToJsonString()}} }
            """
        );
        Assert.Equal(
            $"""
            ok the client db has the scope s, and its certificate is valid until 1970-01-01 00:00:00Z
            Copy the files to the client's machine. Then enter this in pykmip.conf:
            {settings.LinesFor("pykmip")}
            When the client uses the new certificate, revoke the older one:
            $ strongroom kmip client revoke --dir /srv db --fingerprint old
            2> The policies of the user ann do not allow KMIP in the scope s. To allow it:
            2> $ allow it
            """,
            text.Text
        );
        Assert.Equal(text.Errors, json.Errors);
    }
}
