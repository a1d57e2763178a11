using Strongroom.Hsm.Cluster;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Users;
using Role = Strongroom.Hsm.Identifiers.Role;

namespace Strongroom.HsmHost.Protocol;

/// <summary>Functions for users, and for public information about the cluster.</summary>
internal static class Users
{
    private static readonly Cause UnknownRole = new(Rv.ArgumentsBad, "there is no such role");

    public static async ValueTask<Outcome<ActivateReply>> ActivateAsync(Exchange exchange, ActivateRequest request, CancellationToken cancel) =>
        (await exchange.Module.Users.ActivateAsync(exchange.Caller, request.Code, request.Password, cancel)).With(new ActivateReply());

    public static async ValueTask<Outcome<CreateUserReply>> CreateAsync(Exchange exchange, CreateUserRequest request, CancellationToken cancel) =>
        TryRole(request.Role, out var role)
            ? (await exchange.Module.Users.CreateAsync(exchange.Caller, request.Name, role, request.Password, cancel)).With(new CreateUserReply())
            : UnknownRole;

    public static async ValueTask<Outcome<DeleteUserReply>> DeleteAsync(Exchange exchange, DeleteUserRequest request, CancellationToken cancel) =>
        TryRole(request.Role, out var role)
            ? (await exchange.Module.Users.DeleteAsync(exchange.Caller, request.Name, role, cancel)).With(new DeleteUserReply())
            : UnknownRole;

    public static async ValueTask<Outcome<DeleteKeyOwnerReply>> DeleteOwnerAsync(Exchange exchange, DeleteKeyOwnerRequest request, CancellationToken cancel)
    {
        var deleted = await exchange.Module.Users.DeleteAsync(exchange.Caller, request.Name, request.NewOwner, cancel);
        return deleted.IsOk ? new DeleteKeyOwnerReply((ulong)deleted.Value) : deleted.Cause;
    }

    public static async ValueTask<Outcome<ChangePasswordReply>> ChangePasswordAsync(
        Exchange exchange,
        ChangePasswordRequest request,
        CancellationToken cancel
    ) =>
        TryRole(request.Role, out var role)
            ? (await exchange.Module.Users.ChangePasswordAsync(exchange.Caller, request.Name, role, request.Password, Withdrawn(request), cancel)).With(
                new ChangePasswordReply()
            )
            : UnknownRole;

    public static async ValueTask<Outcome<ReplacePasswordReply>> ReplacePasswordAsync(
        Exchange exchange,
        ReplacePasswordRequest request,
        CancellationToken cancel
    ) =>
        (await exchange.Module.Users.ReplacePasswordAsync(exchange.Caller, request.Name, request.Password, request.Overlap, cancel)).With(
            new ReplacePasswordReply()
        );

    // Verifying the signature takes time, so this function runs outside the reading loop.
    public static ValueTask<Outcome<PrepareAdminReply>> PrepareAdminAsync(Exchange exchange, PrepareAdminRequest request, CancellationToken cancel)
    {
        _ = exchange.Caller;
        var prepared = exchange.Module.NewAdmins.Prepare(request.Name, request.Password, request.Key, request.Signature);
        return ValueTask.FromResult<Outcome<PrepareAdminReply>>(prepared.IsOk ? new PrepareAdminReply(prepared.Value) : prepared.Cause);
    }

    public static async ValueTask<Outcome<CreateAdminReply>> CreateAdminAsync(Exchange exchange, CreateAdminRequest request, CancellationToken cancel) =>
        (await exchange.Module.NewAdmins.CreateAsync(exchange.Caller, request.Name, request.Encrypted, cancel)).With(new CreateAdminReply());

    public static Outcome<ListUsersReply> List(Exchange exchange, ListUsersRequest request)
    {
        _ = exchange.Caller;
        var page = exchange.Module.Users.List(request.After);
        return new ListUsersReply([.. page.Users.Select(u => new WireUser(u.Name, (ulong)u.Role, u.Locked, u.MultiFactor, u.Approves))], page.More);
    }

    public static ValueTask<Outcome<DescribeUserReply>> DescribeAsync(Exchange exchange, DescribeUserRequest request, CancellationToken cancel)
    {
        var found = exchange.Module.UserReports.Describe(exchange.Caller, request.Name, new ObjectHandle(request.After), request.NewOwner);
        if (!found.IsOk)
        {
            return ValueTask.FromResult<Outcome<DescribeUserReply>>(found.Cause);
        }

        var user = found.Value;
        var reply = new DescribeUserReply(
            (ulong)(user.LastLogin?.ToUnixTimeSeconds() ?? 0),
            (ulong)(user.FormerPasswordEnds?.ToUnixTimeSeconds() ?? 0),
            (ulong)user.Owned,
            ToWire(user.Keys),
            user.More,
            ToWire(user.Namesakes)
        );
        return ValueTask.FromResult<Outcome<DescribeUserReply>>(reply);

        static WireUserKey[] ToWire(IEnumerable<Hsm.Users.UserKey> keys) =>
            [.. keys.Select(key => new WireUserKey(key.Handle.Value, key.Label, key.Owner, (ulong)key.OtherUsers))];
    }

    public static Outcome<GetClusterInfoReply> GetClusterInfo(Exchange exchange, GetClusterInfoRequest request)
    {
        _ = exchange.Caller;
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

    private static KeyServices Withdrawn(in ChangePasswordRequest request) =>
        (request.WithdrawApprovals ? KeyServices.Approvals : 0) | (request.WithdrawMultiFactor ? KeyServices.MultiFactor : 0);

    private static bool TryRole(ulong number, out Role role)
    {
        role = (Role)number;
        return number is >= (ulong)Role.Admin and <= (ulong)Role.UnactivatedAdmin or (ulong)Role.Auditor;
    }
}
