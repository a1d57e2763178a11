using System.Text.Json;
using System.Text.Json.Serialization;
using Strongroom.Deployment.Hsms;

namespace Strongroom.Manage.Tests.Deployment.Hsms;

public sealed class HsmDescriptionTests
{
    private static readonly JsonSerializerOptions Options = new() { Converters = { new JsonStringEnumConverter() } };

    [Theory]
    [InlineData(CloudHsmState.CreateInProgress, "CREATE_IN_PROGRESS")]
    [InlineData(CloudHsmState.Uninitialized, "UNINITIALIZED")]
    [InlineData(CloudHsmState.Initialized, "INITIALIZED")]
    [InlineData(CloudHsmState.Active, "ACTIVE")]
    [InlineData(CloudHsmState.Degraded, "DEGRADED")]
    public void Json_has_the_state_as_CloudHSM_spells_it_and_no_unknown_version(CloudHsmState state, string name)
    {
        var json = JsonSerializer.Serialize(new HsmDescription("h", state, "c", "a", "z"), Options);

        Assert.Equal($$"""{"Hsm":"h","State":"{{name}}","Cause":"c","Address":"a","Zone":"z"}""", json);
    }
}
