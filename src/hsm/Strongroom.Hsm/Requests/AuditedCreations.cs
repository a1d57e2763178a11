using Strongroom.Hsm.Audit;
using Strongroom.Hsm.KeyLifecycle;
using Strongroom.Hsm.Sessions;

namespace Strongroom.Hsm.Requests;

/// <summary>Runs requests that create an object, and logs them.</summary>
internal sealed class AuditedCreations(SessionTable sessions, KeyEvents events)
{
    public KeyEvents Events => events;

    /// <summary>Creates an object and logs it, with one event for each key from which the new one is derived.</summary>
    /// <param name="from">The object from which the new one is created, or None.</param>
    /// <param name="other">A second such object, or null.</param>
    public async ValueTask<Outcome<ObjectHandle>> MakeAsync(
        CallingInstance caller,
        SessionId session,
        MechanismEvent kind,
        ulong? mechanism,
        ObjectHandle from,
        Func<ValueTask<Outcome<ObjectHandle>>> create,
        ObjectHandle? other = null
    )
    {
        AuditSubject who = caller.Subject;
        Outcome<ObjectHandle> made = await RunAsync(caller, session, create);
        ObjectHandle handle = made.IsOk ? made.Value : ObjectHandle.None;
        events.LogCreation(caller, kind.Of(who, made.Rv, session, mechanism, handle, from), handle);
        if (other is { } second)
        {
            events.LogCreation(caller, kind.Of(who, made.Rv, session, mechanism, handle, second), handle);
        }

        return made;
    }

    /// <summary>Runs the work if the session is valid. The caller logs the result.</summary>
    public async ValueTask<Outcome<T>> RunAsync<T>(CallingInstance caller, SessionId session, Func<ValueTask<Outcome<T>>> work) =>
        FindRefusal(caller, session) ?? await work();

    /// <summary>Returns why nothing can be created in a session now, or null.</summary>
    public Cause? FindRefusal(CallingInstance caller, SessionId session) => sessions.GetOrOpen(caller, session).Cause;
}
