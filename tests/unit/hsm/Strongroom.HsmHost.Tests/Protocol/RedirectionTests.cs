using Strongroom.Hsm.Outcomes;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Protocol;

public sealed class RedirectionTests
{
    private const Rv AskAnother = (Rv)Status.Behind;

    [Theory]
    [InlineData(Function.Login, 2, true, AskAnother)]
    [InlineData(Function.GenerateKey, 2, true, AskAnother)]
    [InlineData(Function.DestroyObject, 2, true, AskAnother)]
    [InlineData(Function.Login, 2, false, Rv.DeviceError)]
    [InlineData(Function.Login, 1, true, Rv.DeviceError)]
    [InlineData(Function.SetPin, 2, true, Rv.DeviceError)]
    public void Repeatable_request_goes_to_another_HSM_when_the_store_does_not_answer(Function function, ulong version, bool hasOthers, Rv expected) =>
        Assert.Equal(expected, Redirection.Apply(Refusals.StoreBusy, function, version, hasOthers).Rv);

    [Fact]
    public void Change_that_may_have_been_made_is_not_redirected() =>
        Assert.Same(Refusals.CommitUnknown, Redirection.Apply(Refusals.CommitUnknown, Function.DestroyObject, version: 2, hasOtherHsms: true));

    [Fact]
    public void Client_of_version_1_gets_only_return_values_of_PKCS11() =>
        Assert.Equal(Rv.FunctionFailed, Redirection.Apply(Redirection.Behind, Function.Login, version: 1, hasOtherHsms: true).Rv);
}
