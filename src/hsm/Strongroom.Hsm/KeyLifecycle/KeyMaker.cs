using Strongroom.Hsm.Authorization;
using Strongroom.Hsm.Keys;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Users;

namespace Strongroom.Hsm.KeyLifecycle;

/// <summary>
/// Creates all objects. It checks the template against the tables, generates or imports the key, and stores both. This file contains the
/// common steps. KeyMaker.New.cs creates objects without another key, KeyMaker.FromKey.cs with one.
/// </summary>
internal sealed partial class KeyMaker(
    KeyRing ring,
    ObjectKeeper keeper,
    KeySharing sharing,
    SealedKeys sealedKeys,
    Logins logins,
    OracleGuard oracles,
    FipsGuard fips,
    ClusterMode mode
)
{
    private async ValueTask<Outcome<ObjectHandle>> MakeOneAsync(
        CallingInstance caller,
        SessionId session,
        CreationNumber creation,
        Func<Outcome<NewObject>> make,
        KeyTerms terms,
        CancellationToken cancel
    )
    {
        Outcome<RecentCreations.Result> made = await MakeAsync(caller, session, creation, MakeArray, terms, cancel);
        return made.IsOk ? made.Value.First : made.Cause;

        Outcome<NewObject[]> MakeArray() => make().Then<NewObject[]>(item => new[] { item });
    }

    // Generating an RSA key blocks the calling thread for seconds. The listener therefore runs these requests outside its reading loop.
    private async ValueTask<Outcome<RecentCreations.Result>> MakeAsync(
        CallingInstance caller,
        SessionId session,
        CreationNumber creation,
        Func<Outcome<NewObject[]>> make,
        KeyTerms terms,
        CancellationToken cancel
    )
    {
        if (keeper.TryGetEarlierResult(caller, creation, out RecentCreations.Result earlier))
        {
            return earlier.IsCancelled ? Refusals.CreationCancelled : earlier;
        }

        Login? login = logins.Current(caller);
        if (Permissions.Check(login, Permission.MakeObjects) is { IsOk: false } refusal)
        {
            return refusal.Cause;
        }

        Outcome<UserRecord[]> shares = sharing.FindShareUsers(terms.ShareWith, login!.User);
        if (!shares.IsOk)
        {
            return shares.Cause;
        }

        if (!IsValidQuorum(terms.ManageQuorum, shares.Value.Length) || !IsValidQuorum(terms.UseQuorum, shares.Value.Length))
        {
            return Refusals.QuorumValue;
        }

        Outcome<NewObject[]> made = RefuseIfArenaFull(make);
        if (!made.IsOk)
        {
            return made.Cause;
        }

        try
        {
            (bool Token, ObjectKeeper.Build Build)[] parts =
            [
                .. made.Value.Select(item => (item.IsToken, item.BuilderFor(login.User, sealedKeys, shares.Value, terms))),
            ];
            Cause? sessionRefusal = parts.Any(part => !part.Token) ? RefuseSessionKey(shares.Value, terms) : null;
            Outcome<RecentCreations.Result> stored = sessionRefusal
                ?? await keeper.AddAsync(caller, session, creation, parts, shares.Value, terms.IsUnique, cancel);
            Array.ForEach(made.Value, item => item.ReportToApprovals(stored.Cause));
            return stored;
        }
        finally
        {
            Array.ForEach(made.Value, item => item.Dispose());
        }
    }

    // Moves CKA_SR_UNIQUE from the template to the terms. With any other value, it stays and is refused as unknown.
    private static (RawAttribute[] Template, KeyTerms Terms) TakeUnique(RawAttribute[] raw, KeyTerms terms)
    {
        RawAttribute[] others = Array.FindAll(raw, attribute => attribute is not { Type: AttributeType.SrUnique, Value.Span: [1] });
        return others.Length == raw.Length ? (raw, terms) : (others, terms with { IsUnique = true });
    }

    private static Cause? RefuseSessionKey(UserRecord[] shares, KeyTerms terms)
    {
        if (shares.Length > 0)
        {
            return Refusals.SessionKeyNotShared;
        }

        return terms.IsUnique ? Refusals.SessionKeyNotUnique : null;
    }

    // 0 means no quorum. As in CloudHSM, a quorum is 2 to 8. It can't exceed the approvers: the owner and the shares.
    private static bool IsValidQuorum(int quorum, int shares) => quorum == 0 || (quorum is >= 2 and <= 8 && quorum <= 1 + shares);

    private static Outcome<T> RefuseIfArenaFull<T>(Func<Outcome<T>> make)
    {
        try
        {
            return make();
        }
        catch (SecretArenaFullException)
        {
            return KeyRefusals.ArenaFull;
        }
    }
}
