using System.Security.Cryptography;
using Strongroom.CloudHsmCli.Keys;

namespace Strongroom.CloudHsmCli.Quorum;

/// <summary>
/// quorum token-sign generate: writes a token file that approvers sign. The token is valid only in this login, so use interactive mode for
/// operations that need approvals.
/// </summary>
internal static class GenerateTokenCommand
{
    private static readonly Option<string> ServiceName = CommonOptions.OneOf(
        "--service",
        "what the token is for",
        "SERVICE",
        [.. Service.All.Select(service => service.Name), Service.Registration]
    );

    private static readonly Option<string> Token = CommonOptions.Required<string>("--token", "the token file to write", "PATH");
    private static readonly Option<string[]> Filter = CommonOptions.Filter(required: false);

    public static Command Create(CommandShell shell) => shell.Define("generate", "Generate a quorum token", RunAsync, ServiceName, Token, Filter);

    private static async Task<JsonNode> RunAsync(Call call)
    {
        var name = call.Need(ServiceName);
        var path = call.Need(Token);
        var cluster = await call.LoggedInAsync();
        var content = name == Service.Registration ? await BeginRegistrationAsync(call, cluster) : await GenerateTokenAsync(call, cluster, Service.Named(name));
        await QuorumTokenFile.WriteAsync(path, content, call.Cancel);
        return new JsonObject { ["path"] = path };
    }

    private static async Task<JsonObject> BeginRegistrationAsync(Call call, ClusterLink cluster)
    {
        var challenge = (await cluster.Client.BeginQuorumRegistrationAsync(call.Cancel)).ToArray();
        return QuorumTokenFile.Unsigned(SHA256.HashData(challenge), challenge);
    }

    private static async Task<JsonObject> GenerateTokenAsync(Call call, ClusterLink cluster, Service service)
    {
        ulong? key = null;
        if (service.AppliesToOneKey)
        {
            var filter = call.Get(Filter) is { Length: > 0 } terms
                ? KeyFilter.Parse(terms)
                : throw new CommandRefusedException($"The service {service.Name} applies to one key. Name the key with --filter");
            key = await filter.FindOneAsync(await cluster.SessionAsync(call.Cancel), call.Cancel);
        }

        var data = await cluster.Client.GenerateQuorumTokenAsync(service.Number, key, call.Cancel);
        return QuorumTokenFile.New(service.InFile, data, key is { } handle ? KeyReference.Format(handle) : null);
    }
}
