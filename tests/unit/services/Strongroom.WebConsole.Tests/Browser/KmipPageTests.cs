using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.WebConsole.Serving;

namespace Strongroom.WebConsole.Tests.Browser;

[Collection<InBrowser>]
public sealed class KmipPageTests(ServedConsole console)
{
    [Fact]
    public async Task Operator_pages_through_objects_revokes_a_client_and_restores_an_object()
    {
        using var pair = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest("CN=db1", pair, HashAlgorithmName.SHA256).CreateSelfSigned(
            DateTimeOffset.UtcNow,
            DateTimeOffset.UtcNow.AddDays(30)
        );
        var key = (await console.KmsAsync("admin", "CreateKey", []))!["KeyMetadata"].Text("KeyId");
        await console.KmsAsync(
            "admin",
            "CreateKmipClient",
            new()
            {
                ["ClientName"] = "db1",
                ["UserName"] = "admin",
                ["Scope"] = "mysql",
                ["KeyId"] = key,
                ["Certificate"] = Convert.ToBase64String(certificate.RawData),
            }
        );
        var id = "";
        for (var number = 0; number <= 50; number++)
        {
            id = (await console.KmsAsync("admin", "CreateKmipKey", new() { ["ClientName"] = "db1", ["Name"] = $"<b>master-{number}" })).Text("ObjectId");
        }

        await using var tab = await console.LogInAsync();
        await tab.FollowAsync("KMIP");
        await tab.SeeAsync("Expires soon");
        await tab.CheckAsync("kmip-clients");
        await tab.DoAsync("Revoke", null, ("Type db1", "db1"));
        await tab.SeeAsync("no KMIP clients");
        await tab.FollowAsync("Objects");
        await tab.FollowAsync("Next page");
        Assert.Equal(1, await tab.Page.Locator("main tbody tr").CountAsync());

        await console.KmsAsync("admin", "RevokeKmipObject", new() { ["ObjectId"] = id, ["Compromised"] = true });
        await console.KmsAsync("admin", "DestroyKmipObject", new() { ["ObjectId"] = id });
        await tab.FillAsync(("Show", "destroyed"));
        await tab.SubmitAsync("Search");
        await tab.SeeAsync("<b>master-50");
        await tab.CheckAsync("kmip-objects");
        await tab.FollowAsync("Events");
        Assert.Matches($@"DestroyKmipObject\s+mysql/{id}", await tab.TextAsync());
        await tab.Page.GoBackAsync();
        await tab.DoAsync("Restore", null, ("Also activate", "yes"));
        await tab.SeeAsync("The object was compromised");
        Assert.Empty((await console.KmsAsync("admin", "ListKmipObjects", new() { ["OnlyDestroyed"] = true })).Items("Objects"));
    }
}
