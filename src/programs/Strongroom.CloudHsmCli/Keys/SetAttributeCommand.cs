using Strongroom.CloudHsmCli.Attributes;
using Strongroom.CloudHsmCli.Quorum;

namespace Strongroom.CloudHsmCli.Keys;

/// <summary>key set-attribute: changes an attribute of a key. Only the owner can do this. Only an admin can change `trusted`.</summary>
internal static class SetAttributeCommand
{
    private static readonly Option<string[]> Filter = CommonOptions.Filter();
    private static readonly Option<string> Name = CommonOptions.Required<string>("--name", "the attribute", "NAME");
    private static readonly Option<string> Value = CommonOptions.Required<string>("--value", "its new value", "VALUE");

    public static Command Create(CommandShell shell) =>
        shell.Define("set-attribute", "Change an attribute of a key", RunAsync, Filter, Name, Value, ApprovalFile.Option);

    private static async Task<JsonNode> RunAsync(Call call)
    {
        var filter = KeyFilter.Parse(call.Need(Filter));
        var attribute = AttributeValue.Parse(AttributeList.Named(call.Need(Name)), call.Need(Value));
        var session = await call.SessionAsync();
        var key = await filter.FindOneAsync(session, call.Cancel);
        await ApprovalFile.SendIfGivenAsync(call);
        await session.SetAttributesAsync(key, [attribute], call.Cancel);
        return Call.Message("Attribute set successfully");
    }
}
