using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Quorum;
using ApprovedOperation = Strongroom.Hsm.Quorum.ApprovedOperation;
using QuorumService = Strongroom.Hsm.Settings.QuorumService;
using Role = Strongroom.Hsm.Identifiers.Role;

namespace Strongroom.HsmHost.Protocol;

/// <summary>Functions for approvals by several users: their keys, tokens, and the number of approvals for each service.</summary>
internal static class Approvals
{
    public static Outcome<BeginQuorumRegistrationReply> BeginRegistration(Exchange exchange, BeginQuorumRegistrationRequest request) =>
        exchange.Module.Quorum.BeginKeyRegistration(exchange.Caller).Map(challenge => new BeginQuorumRegistrationReply(challenge));

    public static ValueTask<Outcome> RegisterKeyAsync(Exchange exchange, RegisterQuorumKeyRequest request, CancellationToken cancel) =>
        exchange.Module.Quorum.RegisterKeyAsync(exchange.Caller, request.Key.ToArray(), request.Challenge, request.Signature, cancel);

    public static Outcome<GenerateQuorumTokenReply> Generate(Exchange exchange, GenerateQuorumTokenRequest request)
    {
        var data = exchange.Module.Quorum.GenerateToken(exchange.Caller, ToService(request.Service), new ObjectHandle(request.Key ?? 0));
        return data.IsOk ? new GenerateQuorumTokenReply(data.Value) : data.Cause;
    }

    public static Outcome<GenerateOperationTokenReply> GenerateForOperation(Exchange exchange, GenerateOperationTokenRequest request)
    {
        var operation = (ApprovedOperation)Math.Min(request.Operation, int.MaxValue);
        var role = (Role)Math.Min(request.Role ?? 0, int.MaxValue);
        var data = exchange.Module.Quorum.GenerateToken(exchange.Caller, new NamedOperation(operation, request.Target, role));
        return data.IsOk ? new GenerateOperationTokenReply(data.Value) : data.Cause;
    }

    public static Outcome<GenerateEnrolmentTokenReply> GenerateForEnrolment(Exchange exchange, GenerateEnrolmentTokenRequest request)
    {
        var operation = (ApprovedOperation)Math.Min(request.Operation, int.MaxValue);
        var enrolsKey = operation is ApprovedOperation.EnrolKmsServer or ApprovedOperation.RotateKmsKey or ApprovedOperation.EnrolKeyPartner;
        if (!enrolsKey || request.PublicKey.Length != InstanceKey.Size)
        {
            return new Cause(Rv.ArgumentsBad, "this token needs an operation that enrols a key, and a public key of 32 bytes");
        }

        var enrolment = new NamedOperation(operation, request.Target, Role.None) { Key = new InstanceKey(request.PublicKey.Span) };
        return exchange.Module.Quorum.GenerateToken(exchange.Caller, enrolment).Map(data => new GenerateEnrolmentTokenReply(data));
    }

    // Verifying the signatures takes time, so this function runs outside the reading loop.
    public static Outcome<ApproveQuorumTokenReply> Approve(Exchange exchange, ApproveQuorumTokenRequest request)
    {
        var signatures = Array.ConvertAll(request.Approvals, wire => new ApprovalSignature(wire.User, (Role)Math.Min(wire.Role, int.MaxValue), wire.Signature));
        return exchange.Module.Quorum.ApproveToken(exchange.Caller, request.ApprovalData, signatures).With(new ApproveQuorumTokenReply());
    }

    public static Outcome<ListQuorumTokensReply> List(Exchange exchange, ListQuorumTokensRequest request)
    {
        var tokens = exchange.Module.Quorum.ListTokens(exchange.Caller);
        if (!tokens.IsOk)
        {
            return tokens.Cause;
        }

        var listed = tokens.Value.Select(token => new WireQuorumToken(
            token.User,
            (ulong)token.Role,
            (ulong)token.Service,
            token.Key.Value,
            (ulong)token.Required,
            (ulong)token.Approvals,
            (ulong)Math.Ceiling(token.Left.TotalSeconds)
        ));
        return new ListQuorumTokensReply([.. listed]);
    }

    public static Outcome<DeleteQuorumTokensReply> Delete(Exchange exchange, DeleteQuorumTokensRequest request) =>
        exchange.Module.Quorum.DeleteTokens(exchange.Caller, request.All).With(new DeleteQuorumTokensReply());

    public static Outcome<DeleteQuorumTokenReply> DeleteOne(Exchange exchange, DeleteQuorumTokenRequest request) =>
        exchange.Module.Quorum.DeleteToken(exchange.Caller, request.ApprovalData).With(new DeleteQuorumTokenReply());

    public static Outcome<GetQuorumSettingsReply> GetSettings(Exchange exchange, GetQuorumSettingsRequest request)
    {
        exchange.RequireAttached();
        var settings = exchange.Module.Quorum.Settings;
        return new GetQuorumSettingsReply(
            (ulong)settings.User,
            (ulong)settings.Quorum,
            (ulong)settings.Cluster,
            (ulong)settings.GeneratedFor.TotalSeconds,
            (ulong)settings.ApprovedFor.TotalSeconds
        );
    }

    public static ValueTask<Outcome> SetValueAsync(Exchange exchange, SetQuorumValueRequest request, CancellationToken cancel) =>
        exchange.Module.Quorum.SetValueAsync(exchange.Caller, ToService(request.Service), (int)Math.Min(request.Value, int.MaxValue), cancel);

    public static ValueTask<Outcome> SetTimeoutsAsync(Exchange exchange, SetQuorumTimeoutsRequest request, CancellationToken cancel) =>
        exchange.Module.Quorum.SetTimeoutsAsync(exchange.Caller, ToTimeSpan(request.GeneratedFor), ToTimeSpan(request.ApprovedFor), cancel);

    private static TimeSpan? ToTimeSpan(ulong? seconds) => seconds is { } given ? TimeSpan.FromSeconds(Math.Min(given, int.MaxValue)) : null;

    private static QuorumService ToService(ulong number) => (QuorumService)Math.Min(number, int.MaxValue);
}
