using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Hsms;
using Strongroom.AdminCli.Tests.Terminal;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Tests.Backups;

[Collection(typeof(AloneInProcess))]
public sealed class StoreCommandTests
{
    [Theory]
    [InlineData("", "asked to keep the provider")]
    [InlineData("--waive-fips-provider", "asked to waive the provider")]
    public async Task Accept_waives_the_fips_provider_only_when_the_admins_ask_for_it(string option, string cause)
    {
        await using var machine = new AnsweringMachine();
        var hsm = machine.Add(state: HsmState.Unaccepted);
        hsm.Refuse(Function.AcceptStore, Ckr.FunctionRejected, "asked to keep the provider");
        hsm.Refuse(Function.AcceptStoreAndWaive, Ckr.FunctionRejected, "asked to waive the provider");
        var password = machine.PathOf("password");
        await File.WriteAllTextAsync(password, "password1\n", TestContext.Current.CancellationToken);

        var printed = await Printed.RunAsync(machine.Layout.Root, $"store accept --as-password-file {password} {option}");

        Assert.Equal(1, printed.Code);
        Assert.Contains(cause, printed.Errors, StringComparison.Ordinal);
    }
}
