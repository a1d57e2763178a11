using Strongroom.Hsm.Cluster;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Users;
using Role = Strongroom.Hsm.Identifiers.Role;

namespace Strongroom.HsmHost.Protocol;

/// <summary>Functions for users, and for public information about the cluster.</summary>
internal static class Users
{
    private static readonly Cause UnknownRole = new(Rv.ArgumentsBad, "there is no such role");

    public static ValueTask<Outcome> ActivateAsync(Exchange exchange, ActivateRequest request, CancellationToken cancel) =>
        exchange.Module.Users.ActivateAsync(exchange.Caller, request.Code, request.Password, cancel);

    public static async ValueTask<Outcome> CreateAsync(Exchange exchange, CreateUserRequest request, CancellationToken cancel) =>
        TryParseRole(request.Role, out var role)
            ? await exchange.Module.Users.CreateAsync(exchange.Caller, request.Name, role, request.Password, cancel)
            : UnknownRole;

    public static async ValueTask<Outcome> DeleteAsync(Exchange exchange, DeleteUserRequest request, CancellationToken cancel) =>
        TryParseRole(request.Role, out var role) ? await exchange.Module.Users.DeleteAsync(exchange.Caller, request.Name, role, cancel) : UnknownRole;

    public static async ValueTask<Outcome<DeleteKeyOwnerReply>> DeleteOwnerAsync(Exchange exchange, DeleteKeyOwnerRequest request, CancellationToken cancel)
    {
        var deleted = await exchange.Module.Users.DeleteAsync(exchange.Caller, request.Name, request.NewOwner, cancel);
        return deleted.IsOk ? new DeleteKeyOwnerReply((ulong)deleted.Value) : deleted.Cause;
    }

    public static async ValueTask<Outcome> ChangePasswordAsync(Exchange exchange, ChangePasswordRequest request, CancellationToken cancel) =>
        TryParseRole(request.Role, out var role)
            ? await exchange.Module.Users.ChangePasswordAsync(exchange.Caller, request.Name, role, request.Password, WithdrawnServices(request), cancel)
            : UnknownRole;

    public static ValueTask<Outcome> ReplacePasswordAsync(Exchange exchange, ReplacePasswordRequest request, CancellationToken cancel) =>
        exchange.Module.Users.ReplacePasswordAsync(exchange.Caller, request.Name, request.Password, request.Overlap, cancel, request.Tolerance);

    // Verifying the signature takes time, so this function runs outside the reading loop.
    public static Outcome<PrepareAdminReply> PrepareAdmin(Exchange exchange, PrepareAdminRequest request)
    {
        exchange.RequireAttached();
        var prepared = exchange.Module.NewAdmins.Prepare(request.Name, request.Password, request.Key, request.Signature);
        return prepared.IsOk ? new PrepareAdminReply(prepared.Value) : prepared.Cause;
    }

    public static ValueTask<Outcome> CreateAdminAsync(Exchange exchange, CreateAdminRequest request, CancellationToken cancel) =>
        exchange.Module.NewAdmins.CreateAsync(exchange.Caller, request.Name, request.Encrypted, cancel);

    public static Outcome<ListUsersReply> List(Exchange exchange, ListUsersRequest request)
    {
        exchange.RequireAttached();
        var page = exchange.Module.Users.List(request.After);
        return new ListUsersReply([.. page.Users.Select(u => new WireUser(u.Name, (ulong)u.Role, u.Locked, u.MultiFactor, u.Approves))], page.More);
    }

    public static Outcome<DescribeUserReply> Describe(Exchange exchange, DescribeUserRequest request)
    {
        var found = exchange.Module.UserReports.Describe(exchange.Caller, request.Name, new ObjectHandle(request.After), request.NewOwner);
        return found.Map(user => new DescribeUserReply(
            (ulong)(user.LastLogin?.ToUnixTimeSeconds() ?? 0),
            (ulong)(user.FormerPasswordEnds?.ToUnixTimeSeconds() ?? 0),
            (ulong)user.Owned,
            ToWire(user.Keys),
            user.More,
            ToWire(user.Namesakes)
        ));

        static WireUserKey[] ToWire(IEnumerable<Hsm.Users.UserKey> keys) =>
            [.. keys.Select(key => new WireUserKey(key.Handle.Value, key.Label, key.Owner, (ulong)key.OtherUsers))];
    }

    public static Outcome<GetClusterInfoReply> GetClusterInfo(Exchange exchange, GetClusterInfoRequest request)
    {
        exchange.RequireAttached();
        var info = exchange.Module.Cluster.GetInfo();
        return new GetClusterInfoReply(
            info.Cluster,
            info.Hsm,
            (ulong)(info.Active ? HsmState.Active : HsmState.Initialized),
            info.Mode == ClusterMode.Fips ? "FIPS" : "NON_FIPS",
            info.FipsProvider,
            exchange.Peer.Hsm.RootOfTrust(),
            Product.Version
        );
    }

    private static KeyServices WithdrawnServices(in ChangePasswordRequest request) =>
        (request.WithdrawApprovals ? KeyServices.Approvals : 0) | (request.WithdrawMultiFactor ? KeyServices.MultiFactor : 0);

    private static bool TryParseRole(ulong number, out Role role)
    {
        role = (Role)number;
        return number is (>= (ulong)Role.Admin and <= (ulong)Role.UnactivatedAdmin) or (ulong)Role.Auditor;
    }
}
