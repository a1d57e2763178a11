using System.Text.Json;
using Strongroom.Deployment;
using Strongroom.Deployment.Machines;

namespace Strongroom.Manage.Tests.Deployment.Machines;

public sealed class MachineTests
{
    [Theory]
    [InlineData("a", true)]
    [InlineData("0-z9", true)]
    [InlineData("a2345678901234567890123456789012", true)]
    [InlineData("a23456789012345678901234567890123", false)]
    [InlineData("", false)]
    [InlineData("-a", false)]
    [InlineData("Ab", false)]
    [InlineData("aB", false)]
    [InlineData("a.b", false)]
    [InlineData("a\n", false)]
    public void Name_has_up_to_32_lower_case_letters_digits_and_hyphens(string text, bool isValid)
    {
        var failure = Record.Exception(() => Machine.CheckName(text));

        Assert.Equal(isValid, Machine.IsName(text));
        Assert.Equal(isValid ? null : typeof(RefusalException), failure?.GetType());
    }

    [Fact]
    public void Record_has_the_form_that_HSMs_and_other_releases_read()
    {
        var machine = MachineFolder.Named('b') with { Stage = MachineStage.Leaving };

        var stored = JsonSerializer.SerializeToElement(machine, MachineJson.Default.Machine);
        var stolen = JsonSerializer.SerializeToElement(machine with { IsStolen = true }, MachineJson.Default.Machine);

        Assert.Equal(
            "address certificate hsms is_being_removed is_second kms_server name stage store zone",
            string.Join(' ', stored.EnumerateObject().Select(one => one.Name).Order(StringComparer.Ordinal))
        );
        Assert.Equal("Leaving", stored.GetProperty("stage").GetString());
        Assert.True(stolen.GetProperty("is_stolen").GetBoolean());
    }
}
