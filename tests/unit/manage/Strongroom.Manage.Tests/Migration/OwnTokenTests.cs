using Strongroom.Deployment;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Migration;
using Strongroom.Migration.Tokens;

namespace Strongroom.Manage.Tests.Migration;

public sealed class OwnTokenTests : IProgress<ProgressReport>
{
    private const string UsesApp = "Note: The migration uses Strongroom's crypto user app.";
    private const string IgnoresDana = "Warning: CLOUDHSM_PIN names dana, but is ignored. To use another user, change STRONGROOM_PIN.";

    private readonly List<string> _reports = [];

    [Theory]
    [InlineData("app:secret", null, UsesApp)]
    [InlineData(null, "app:secret", UsesApp)]
    [InlineData("app:secret", "APP:secret", UsesApp)]
    [InlineData("app:secret", "dana:secret", UsesApp + "\n" + IgnoresDana)]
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

    void IProgress<ProgressReport>.Report(ProgressReport value) => _reports.Add($"{value.Kind}: {value.Text}");
}
