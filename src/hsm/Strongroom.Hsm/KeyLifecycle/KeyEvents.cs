using Strongroom.Audit;
using Strongroom.Hsm.Audit;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Users;

namespace Strongroom.Hsm.KeyLifecycle;

/// <summary>
/// Adds a stored key's label, quorum values and users to the events that create, change or destroy it. They are read from the key and not from the request,
/// so no way to create a key can leave them out. Session keys end with their session, and have no other users.
/// </summary>
internal sealed class KeyEvents(ClusterView state, Journal journal)
{
    /// <summary>Returns null for session objects, and for objects that are not keys.</summary>
    public HsmObject? FindStoredKey(ObjectHandle handle) => state.Objects.Find(handle) is { IsKey: true } key ? key : null;

    /// <summary>Logs a creation. If the new key is shared, each of its users gets an event too.</summary>
    /// <param name="made">The new object; None if the creation has failed.</param>
    /// <param name="publicKey">The public key of a pair.</param>
    public void LogCreation(CallingInstance caller, in AuditEvent creation, ObjectHandle made, ObjectHandle publicKey = default)
    {
        HsmObject? key = FindStoredKey(made);
        HsmObject? publicHalf = FindStoredKey(publicKey);
        string?[] facts =
        [
            key is null ? null : LabelOf(key),
            publicHalf is null ? null : $"public {LabelOf(publicHalf)}",
            key is { NeedsApprovals: true } ? $"use quorum {key.UseQuorum}, management quorum {key.HighestQuorum}" : null,
            key?.Has(ObjectFlags.Trusted) == true ? "CKA_TRUSTED=true" : null,
            creation.Detail,
        ];
        journal.LogManagement(caller, creation with { Detail = string.Join(", ", facts.OfType<string>()) });
        foreach (HsmObject item in new[] { key, publicHalf }.OfType<HsmObject>())
        {
            // A key that is created for another user is logged as given to that user.
            if (state.Users.Find(item.Owner) is { } owner && (owner.Name, owner.Role) != (creation.Subject.User, creation.Subject.Role))
            {
                LogUser(caller, creation, Events.GiveKey, item, owner);
            }

            foreach (UserRecord user in item.SharedWith.Select(state.Users.Find).OfType<UserRecord>())
            {
                LogUser(caller, creation, Events.ShareKey, item, user);
            }
        }
    }

    /// <summary>Logs a key's change or destruction, with the key's label.</summary>
    /// <param name="before">The result of <see cref="FindStoredKey"/> before the change.</param>
    public void LogChange(CallingInstance caller, in AuditEvent change, HsmObject? before)
    {
        string? detail = change.Detail;
        if (before is not null)
        {
            string oldLabel = LabelOf(before);
            string newLabel = LabelOf(FindStoredKey(before.Handle) ?? before); // A destroyed key keeps its old label.
            string labels = newLabel == oldLabel ? newLabel : $"{newLabel}, former {oldLabel}";
            detail = detail is null ? labels : $"{labels}: {detail}";
        }

        journal.LogManagement(caller, change with { Detail = detail });
    }

    private static string LabelOf(HsmObject key) => KeyLabel.Of(key.Attributes.Get(AttributeType.Label));

    private void LogUser(CallingInstance caller, in AuditEvent creation, KeyUserEvent kind, HsmObject key, UserRecord user) =>
        journal.LogManagement(caller, kind.Of(creation.Subject, Rv.Ok, key.Handle, user.Name, user.Role, "at its creation", session: creation.Session));
}
