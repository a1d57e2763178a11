namespace Strongroom.CloudHsmCli.Quorum;

/// <summary>The quorum token-sign commands that show and change the numbers of approvals and the timeouts.</summary>
internal static class SettingsCommands
{
    private static readonly Option<string> ServiceName = CommonOptions.OneOf(
        "--service",
        "the service",
        "SERVICE",
        [.. Service.OfAdmins.Select(service => service.Name)]
    );

    private static readonly Option<ulong> Value = CommonOptions.Required<ulong>("--value", "approvals, 1 to 8; 1 means none", "N");
    private static readonly Option<ulong?> Generated = new("--generated")
    {
        Description = "seconds that a token may wait for its approvals",
        HelpName = "SECONDS",
    };
    private static readonly Option<ulong?> Approved = new("--approved")
    {
        Description = "seconds that an approved token may wait for its operation",
        HelpName = "SECONDS",
    };

    public static IEnumerable<Command> CreateAll(CommandShell shell) =>
        [
            shell.Define("list-quorum-values", "Show how many approvals each service needs", ListValuesAsync),
            shell.Define("set-quorum-value", "Set how many approvals a service needs", SetValueAsync, ServiceName, Value, ApprovalFile.Option),
            shell.Define("list-timeouts", "Show for how many seconds tokens are valid", ListTimeoutsAsync),
            shell.Define("set-timeout", "Set for how many seconds tokens are valid", SetTimeoutAsync, Generated, Approved),
        ];

    private static async Task<JsonNode> ListValuesAsync(Call call)
    {
        var settings = await call.Cluster().Client.GetQuorumSettingsAsync(call.Cancel);
        return new JsonObject
        {
            ["user"] = settings.User,
            ["quorum"] = settings.Quorum,
            ["cluster"] = settings.Cluster,
        };
    }

    private static async Task<JsonNode> SetValueAsync(Call call)
    {
        var service = Service.Named(call.Need(ServiceName));
        var value = call.Need(Value);
        var cluster = await call.LoggedInAsync();
        await ApprovalFile.SendIfGivenAsync(call);
        await cluster.Client.SetQuorumValueAsync(service.Number, value, call.Cancel);
        return JsonValue.Create("Set Quorum Value successful");
    }

    private static async Task<JsonNode> ListTimeoutsAsync(Call call)
    {
        var settings = await call.Cluster().Client.GetQuorumSettingsAsync(call.Cancel);
        return new JsonObject { ["generated"] = settings.GeneratedFor, ["approved"] = settings.ApprovedFor };
    }

    private static async Task<JsonNode> SetTimeoutAsync(Call call)
    {
        var generated = call.Get(Generated);
        var approved = call.Get(Approved);
        if (generated is null && approved is null)
        {
            throw new CommandRefusedException($"Give {Generated.Name} or {Approved.Name}");
        }

        var cluster = await call.LoggedInAsync();
        await cluster.Client.SetQuorumTimeoutsAsync(generated, approved, call.Cancel);
        return JsonValue.Create("Set token timeout successful");
    }
}
