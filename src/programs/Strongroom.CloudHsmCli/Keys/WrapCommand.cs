using Strongroom.CloudHsmCli.Attributes;
using Strongroom.CloudHsmCli.Quorum;
using Strongroom.Files;

namespace Strongroom.CloudHsmCli.Keys;

/// <summary>key wrap: encrypts a key with another key, for use elsewhere or later. Only the owner of the key can do this.</summary>
internal static class WrapCommand
{
    private static readonly Option<string[]> Payload = CommonOptions.Filter("--payload-filter");
    private static readonly Option<string[]> Wrapping = CommonOptions.Filter("--wrapping-filter");
    private static readonly Option<string?> Path = new("--path")
    {
        Description = "the file for the wrapped key (default: print it in base64)",
        HelpName = "PATH",
    };

    private static readonly Option<string?> WrappingApproval = ApprovalFile.CreateOption("--wrapping-approval", "the wrapping key");
    private static readonly Option<string?> PayloadApproval = ApprovalFile.CreateOption("--payload-approval", "the payload key");

    public static IEnumerable<Command> CreateAll(CommandShell shell) =>
        from method in WrapMethod.All
        let options = (Option[])[Payload, Wrapping, Path, WrappingApproval, PayloadApproval, .. method.Options]
        select shell.Define(method.Name, method.Description, call => RunAsync(call, method), options);

    private static async Task<JsonNode> RunAsync(Call call, WrapMethod method)
    {
        var payloadFilter = KeyFilter.Parse(call.Need(Payload));
        var wrappingFilter = KeyFilter.Parse(call.Need(Wrapping));
        var mechanism = method.Mechanism(call);
        var session = await call.SessionAsync();
        var payload = await payloadFilter.FindOneAsync(session, call.Cancel);
        var wrapping = await wrappingFilter.FindOneAsync(session, call.Cancel);
        await ApprovalFile.SendIfGivenAsync(call, WrappingApproval);
        await ApprovalFile.SendIfGivenAsync(call, PayloadApproval);
        var reply = await session.WrapKeyAsync(mechanism, wrapping, payload, call.Cancel);
        var (iv, wrapped) = method.SplitOffIv(reply.Wrapped.ToArray());
        string FieldName(string words) => words.Replace(' ', method.Separator);
        var answer = new JsonObject
        {
            [FieldName("payload key reference")] = KeyReference.Format(payload),
            [FieldName("wrapping key reference")] = KeyReference.Format(wrapping),
        };
        if (iv is not null)
        {
            answer["iv"] = AttributeValue.Hex(iv);
        }

        if (call.Get(Path) is { } path)
        {
            DurableFile.WriteOutput(path, wrapped); // The user may delete the key next, so the file must be safely on disk.
            answer["path"] = path;
        }
        else
        {
            answer[FieldName("wrapped key data")] = Convert.ToBase64String(wrapped);
        }

        return answer;
    }
}
