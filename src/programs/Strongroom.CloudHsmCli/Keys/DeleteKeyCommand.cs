using Strongroom.CloudHsmCli.Quorum;

namespace Strongroom.CloudHsmCli.Keys;

/// <summary>key delete: deletes exactly one key. Only its owner can do this. The two keys of a pair are deleted separately.</summary>
internal static class DeleteKeyCommand
{
    private static readonly Option<string[]> Filter = CommonOptions.Filter();

    public static Command Create(CommandShell shell) => shell.Define("delete", "Delete a key", RunAsync, Filter, ApprovalFile.Option);

    private static async Task<JsonNode> RunAsync(Call call)
    {
        var filter = KeyFilter.Parse(call.Need(Filter));
        var session = await call.SessionAsync();
        var key = await filter.FindOneAsync(session, call.Cancel);
        await ApprovalFile.SendIfGivenAsync(call);
        await session.DestroyObjectAsync(key, call.Cancel);
        return Call.Message("Key deleted successfully");
    }
}
