namespace Strongroom.CloudHsmCli.Keys;

/// <summary>key find: `key list` with any condition. The HSM searches; label, id and class are indexed.</summary>
internal static class FindKeysCommand
{
    private static readonly Option<string> Where = CommonOptions.Required<string>(
        "--where",
        "comparisons NAME = VALUE, !=, <, >, <=, >=, like PATTERN, in (VALUE, …), or just a NAME; join them with and, or, not and parentheses",
        "CONDITION"
    );

    public static Command Create(CommandShell shell) =>
        shell.Define(
            "find",
            "Find keys by any condition. Example: key find --where \"label like 'web-*' and key-type in (ec, rsa) and not extractable\"",
            RunAsync,
            [Where, .. ListKeysCommand.PageOptions]
        );

    private static Task<JsonNode> RunAsync(Call call) => ListKeysCommand.ListPageAsync(call, KeyFilter.Where(SearchCondition.Parse(call.Need(Where))));
}
