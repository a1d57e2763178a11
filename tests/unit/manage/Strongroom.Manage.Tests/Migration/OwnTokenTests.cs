using Strongroom.Deployment;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Migration;
using Strongroom.Migration.Tokens;

namespace Strongroom.Manage.Tests.Migration;

public sealed class OwnTokenTests : IProgress<ProgressReport>
{
    private const string UsesApp = "Note: The migration uses Strongroom's crypto user app.";

    private readonly List<string> _reports = [];

    [Theory]
    [InlineData("app:secret", null, UsesApp)]
    [InlineData(null, "app:secret", UsesApp)]
    [InlineData("app:secret", "APP:secret", UsesApp)]
    [InlineData("app:secret", "only-a-password", UsesApp)]
    [InlineData("only-a-password", null, "")]
    public async Task Migration_names_its_user_and_never_a_password(string? pin, string? cliPin, string expected)
    {
        using var folder = new TemporaryDirectory();
        var variables = new Dictionary<string, string?>
        {
            ["STRONGROOM_PIN"] = pin,
            ["CLOUDHSM_PIN"] = cliPin,
            ["STRONGROOM_PKCS11_MODULE"] = folder["missing.so"],
            ["STRONGROOM_PKCS11_CONFIG"] = folder["missing.cfg"],
        };
        var token = new OwnToken(name => variables.GetValueOrDefault(name));
        var report = new MigrationReport(isDryRun: false, this);

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => token.UseAsync(report, _ => Task.CompletedTask));

        Assert.StartsWith("Cannot load", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(expected, string.Join('\n', _reports));
    }

    [Fact]
    public async Task Migration_is_refused_when_the_two_PINs_name_different_users()
    {
        var token = new OwnToken(name => name == "CLOUDHSM_PIN" ? "dana:secret" : "app:secret");

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => token.UseAsync(new(isDryRun: false, this), _ => Task.CompletedTask));

        Assert.Equal("STRONGROOM_PIN names the crypto user app, but CLOUDHSM_PIN names dana.", refusal.Message);
    }

    void IProgress<ProgressReport>.Report(ProgressReport value) => _reports.Add($"{value.Kind}: {value.Text}");
}
