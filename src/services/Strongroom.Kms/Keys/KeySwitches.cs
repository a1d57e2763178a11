namespace Strongroom.Kms.Keys;

/// <summary>EnableKey, DisableKey and UpdateKeyDescription.</summary>
internal sealed class KeySwitches(KeyChange changes)
{
    public Task<JsonObject> EnableAsync(AwsCall call, CancellationToken cancel) => changes.ChangeAsync(call, key => key with { IsDisabled = false }, cancel);

    public Task<JsonObject> DisableAsync(AwsCall call, CancellationToken cancel) => changes.ChangeAsync(call, key => key with { IsDisabled = true }, cancel);

    public Task<JsonObject> UpdateDescriptionAsync(AwsCall call, CancellationToken cancel)
    {
        var description = call.Input.Text("Description");
        return changes.ChangeAsync(call, key => key with { Description = description }, cancel);
    }
}
