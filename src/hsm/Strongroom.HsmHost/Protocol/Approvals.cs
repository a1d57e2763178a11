using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Quorum;
using ApprovedOperation = Strongroom.Hsm.Quorum.ApprovedOperation;
using QuorumService = Strongroom.Hsm.Settings.QuorumService;
using Role = Strongroom.Hsm.Identifiers.Role;

namespace Strongroom.HsmHost.Protocol;

/// <summary>Functions for approvals by several users: their keys, tokens, and the number of approvals for each service.</summary>
internal static class Approvals
{
    public static Outcome<BeginQuorumRegistrationReply> BeginRegistration(Exchange exchange, BeginQuorumRegistrationRequest request)
    {
        var challenge = exchange.Module.Quorum.BeginKeyRegistration(exchange.Caller);
        return challenge.IsOk ? new BeginQuorumRegistrationReply(challenge.Value) : challenge.Cause;
    }

    public static async ValueTask<Outcome<RegisterQuorumKeyReply>> RegisterKeyAsync(
        Exchange exchange,
        RegisterQuorumKeyRequest request,
        CancellationToken cancel
    ) =>
        (await exchange.Module.Quorum.RegisterKeyAsync(exchange.Caller, request.Key.ToArray(), request.Challenge, request.Signature, cancel)).With(
            new RegisterQuorumKeyReply()
        );

    public static Outcome<GenerateQuorumTokenReply> Generate(Exchange exchange, GenerateQuorumTokenRequest request)
    {
        var data = exchange.Module.Quorum.GenerateToken(exchange.Caller, Service(request.Service), new ObjectHandle(request.Key ?? 0));
        return data.IsOk ? new GenerateQuorumTokenReply(data.Value) : data.Cause;
    }

    public static Outcome<GenerateOperationTokenReply> GenerateForOperation(Exchange exchange, GenerateOperationTokenRequest request)
    {
        var data = exchange.Module.Quorum.GenerateToken(
            exchange.Caller,
            new NamedOperation((ApprovedOperation)Math.Min(request.Operation, int.MaxValue), request.Target, (Role)Math.Min(request.Role ?? 0, int.MaxValue))
        );
        return data.IsOk ? new GenerateOperationTokenReply(data.Value) : data.Cause;
    }

    public static Outcome<GenerateEnrolmentTokenReply> GenerateForEnrolment(Exchange exchange, GenerateEnrolmentTokenRequest request)
    {
        var operation = (ApprovedOperation)Math.Min(request.Operation, int.MaxValue);
        if (
            operation is not (ApprovedOperation.EnrolKmsServer or ApprovedOperation.RotateKmsKey or ApprovedOperation.EnrolKeyPartner)
            || request.PublicKey.Length != InstanceKey.Size
        )
        {
            return new Cause(Rv.ArgumentsBad, "this token needs an operation that enrols a key, and a public key of 32 bytes");
        }

        var data = exchange.Module.Quorum.GenerateToken(
            exchange.Caller,
            new NamedOperation(operation, request.Target, Role.None) { Key = new InstanceKey(request.PublicKey.Span) }
        );
        return data.IsOk ? new GenerateEnrolmentTokenReply(data.Value) : data.Cause;
    }

    // Verifying the signatures takes time, so this function runs outside the reading loop.
    public static ValueTask<Outcome<ApproveQuorumTokenReply>> ApproveAsync(Exchange exchange, ApproveQuorumTokenRequest request, CancellationToken cancel) =>
        ValueTask.FromResult(
            exchange
                .Module.Quorum.ApproveToken(
                    exchange.Caller,
                    request.ApprovalData,
                    Array.ConvertAll(request.Approvals, one => new ApprovalSignature(one.User, (Role)Math.Min(one.Role, int.MaxValue), one.Signature))
                )
                .With(new ApproveQuorumTokenReply())
        );

    public static Outcome<ListQuorumTokensReply> List(Exchange exchange, ListQuorumTokensRequest request)
    {
        var tokens = exchange.Module.Quorum.ListTokens(exchange.Caller);
        return tokens.IsOk
            ? new ListQuorumTokensReply([
                .. tokens.Value.Select(one => new WireQuorumToken(
                    one.User,
                    (ulong)one.Role,
                    (ulong)one.Service,
                    one.Key.Value,
                    (ulong)one.Required,
                    (ulong)one.Approvals,
                    (ulong)Math.Ceiling(one.Left.TotalSeconds)
                )),
            ])
            : tokens.Cause;
    }

    public static Outcome<DeleteQuorumTokensReply> Delete(Exchange exchange, DeleteQuorumTokensRequest request) =>
        exchange.Module.Quorum.DeleteTokens(exchange.Caller, request.All).With(new DeleteQuorumTokensReply());

    public static Outcome<GetQuorumSettingsReply> GetSettings(Exchange exchange, GetQuorumSettingsRequest request)
    {
        _ = exchange.Caller;
        var settings = exchange.Module.Quorum.Settings;
        return new GetQuorumSettingsReply(
            (ulong)settings.User,
            (ulong)settings.Quorum,
            (ulong)settings.Cluster,
            (ulong)settings.GeneratedFor.TotalSeconds,
            (ulong)settings.ApprovedFor.TotalSeconds
        );
    }

    public static async ValueTask<Outcome<SetQuorumValueReply>> SetValueAsync(Exchange exchange, SetQuorumValueRequest request, CancellationToken cancel) =>
        (await exchange.Module.Quorum.SetValueAsync(exchange.Caller, Service(request.Service), (int)Math.Min(request.Value, int.MaxValue), cancel)).With(
            new SetQuorumValueReply()
        );

    public static async ValueTask<Outcome<SetQuorumTimeoutsReply>> SetTimeoutsAsync(
        Exchange exchange,
        SetQuorumTimeoutsRequest request,
        CancellationToken cancel
    ) =>
        (await exchange.Module.Quorum.SetTimeoutsAsync(exchange.Caller, Seconds(request.GeneratedFor), Seconds(request.ApprovedFor), cancel)).With(
            new SetQuorumTimeoutsReply()
        );

    private static TimeSpan? Seconds(ulong? seconds) => seconds is { } given ? TimeSpan.FromSeconds(Math.Min(given, int.MaxValue)) : null;

    private static QuorumService Service(ulong number) => (QuorumService)Math.Min(number, int.MaxValue);
}
