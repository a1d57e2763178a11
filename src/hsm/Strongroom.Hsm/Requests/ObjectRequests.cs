using System.Diagnostics;
using System.Text;
using Strongroom.Hsm.Audit;
using Strongroom.Hsm.KeyLifecycle;
using Strongroom.Hsm.Lookup;
using Strongroom.Hsm.Sessions;
using Strongroom.Metrics;

namespace Strongroom.Hsm.Requests;

/// <summary>Objects and their attributes: keys, certificates and data.</summary>
public sealed class ObjectRequests
{
    private readonly KeyEvents _events;
    private readonly AuditedCreations _creations;
    private readonly SessionTable _sessions;
    private readonly ObjectKeeper _keeper;
    private readonly KeyMaker _maker;
    private readonly Finder _finder;
    private readonly AttributeReader _reader;
    private readonly KeySearch _search;
    private readonly Latencies _finds = new(Buckets.OfOperations);

    internal ObjectRequests(
        AuditedCreations creations,
        SessionTable sessions,
        ObjectKeeper keeper,
        KeyMaker maker,
        Finder finder,
        AttributeReader reader,
        KeySearch search
    )
    {
        _events = creations.Events;
        _creations = creations;
        _sessions = sessions;
        _keeper = keeper;
        _maker = maker;
        _finder = finder;
        _reader = reader;
        _search = search;
    }

    public ValueTask<Outcome<ObjectHandle>> CreateAsync(
        CallingInstance caller,
        SessionId session,
        CreationNumber creation,
        RawAttribute[] template,
        CancellationToken cancel
    ) =>
        _creations.MakeAsync(caller, session, Events.CreateObject, mechanism: null, from: ObjectHandle.None, () =>
            _maker.CreateAsync(caller, session, creation, template, cancel)
        );

    public ValueTask<Outcome<ObjectHandle>> CopyAsync(
        CallingInstance caller,
        SessionId session,
        CreationNumber creation,
        ObjectHandle source,
        RawAttribute[] template,
        CancellationToken cancel
    ) =>
        _creations.MakeAsync(caller, session, Events.CopyObject, mechanism: null, source, () =>
            _maker.CopyAsync(caller, session, creation, source, template, cancel)
        );

    /// <summary>Stops a request from storing token objects.</summary>
    /// <returns>The object that the request has already created, or None. For a key pair, the private key.</returns>
    public async ValueTask<Outcome<ObjectHandle>> CancelAsync(CallingInstance caller, CreationNumber creation, CancellationToken cancel) =>
        (await _keeper.CancelAsync(caller, creation, cancel)).Then<ObjectHandle>(made => made.Last);

    public async ValueTask<Outcome> DestroyAsync(
        CallingInstance caller,
        SessionId session,
        CreationNumber creation,
        ObjectHandle handle,
        CancellationToken cancel
    )
    {
        AuditSubject who = caller.Subject;
        Outcome<Session> open = _sessions.GetOrOpen(caller, session);
        HsmObject? before = _events.FindStoredKey(handle);
        Outcome done = open.IsOk ? await _keeper.DestroyAsync(caller, session, creation, handle, cancel) : open.WithoutValue();
        KeyEvent kind = handle.IsSession ? Events.DestroySessionObject : Events.DestroyObject;
        _events.LogChange(caller, kind.Of(who, done.Rv, handle, session: session), before);
        return done;
    }

    public Outcome<AttributeReading[]> GetAttributes(CallingInstance caller, SessionId session, ObjectHandle handle, ReadOnlySpan<AttributeType> types)
    {
        Outcome<Session> open = _sessions.GetOrOpen(caller, session);
        return open.IsOk ? _reader.Read(caller, handle, types) : open.Cause;
    }

    /// <param name="request">The client's number for the request, so that a repetition has no effect. 0 if none.</param>
    public async ValueTask<Outcome> SetAttributesAsync(
        CallingInstance caller,
        SessionId session,
        ObjectHandle handle,
        RawAttribute[] template,
        CancellationToken cancel,
        ulong request = 0
    )
    {
        Outcome<Session> open = _sessions.GetOrOpen(caller, session);
        AuditSubject who = caller.Subject;
        HsmObject? before = _events.FindStoredKey(handle);
        Outcome<Template> decoded = open.IsOk ? Template.Decode(template) : open.Cause;
        CreationNumber? number = request == 0 ? null : CreationNumber.OfChange(request);
        Outcome done = decoded.IsOk ? await _keeper.ChangeAsync(caller, session, number, handle, decoded.Value, cancel) : decoded.WithoutValue();
        string? detail = decoded.IsOk ? Describe(decoded.Value) : null;
        _events.LogChange(caller, Events.ModifyObject.Of(who, done.Rv, handle, detail, session: session), before);
        return done;
    }

    /// <summary>Reads non-secret attributes of several objects. Skips those that the caller can't see, or that overflow the reply.</summary>
    public Outcome<List<(ObjectHandle Handle, AttributeReading[] Attributes)>> Prefetch(
        CallingInstance caller,
        SessionId session,
        ReadOnlySpan<ulong> handles,
        AttributeType[] types
    )
    {
        Outcome<Session> open = _sessions.GetOrOpen(caller, session);
        return open.IsOk ? _reader.Prefetch(caller, handles, types) : open.Cause;
    }

    public Outcome<ulong> GetSize(CallingInstance caller, SessionId session, ObjectHandle handle)
    {
        Outcome<Session> open = _sessions.GetOrOpen(caller, session);
        return open.IsOk ? _reader.SizeOf(caller, handle) : open.Cause;
    }

    /// <summary>Returns one page of the matching objects.</summary>
    /// <param name="after"><see cref="ObjectHandle.None"/>, or the last handle of the previous page.</param>
    /// <param name="limit">At most 4096.</param>
    /// <param name="keyTypes">Only keys of these types are returned; null: all types.</param>
    public Outcome<FindPage> Find(CallingInstance caller, SessionId session, RawAttribute[] template, ObjectHandle after, int limit, KeyType[]? keyTypes = null)
    {
        long began = Stopwatch.GetTimestamp();
        Outcome<Session> open = _sessions.GetOrOpen(caller, session);
        string? forUser = null;
        if (template is [.. var attributes, { Type: AttributeType.SrForUser } user])
        {
            template = attributes;
            forUser = Encoding.UTF8.GetString(user.Value.Span);
        }

        Outcome<Template> query = open.IsOk ? Template.Decode(template) : open.Cause;
        Outcome<FindPage> found = query.IsOk ? _finder.Find(caller, query.Value, after, limit, keyTypes, forUser) : query.Cause;
        _finds.Observe(began);
        return found;
    }

    /// <summary>Returns keys that match a query, with attributes.</summary>
    /// <param name="query">A program in reverse Polish notation. Empty: all keys.</param>
    /// <param name="after"><see cref="ObjectHandle.None"/>, or the last handle of the previous page.</param>
    /// <param name="limit">At most 4096.</param>
    public Outcome<KeySearchPage> SearchKeys(
        CallingInstance caller,
        SessionId session,
        ReadOnlySpan<QueryTerm> query,
        ObjectHandle after,
        int skip,
        int limit,
        bool count,
        ReadOnlySpan<AttributeType> types
    )
    {
        Outcome<Session> open = _sessions.GetOrOpen(caller, session);
        Outcome<KeyQuery> program = open.IsOk ? KeyQuery.Decode(query) : open.Cause;
        return program.IsOk ? _search.Search(caller, program.Value, after, skip, limit, count, types) : program.Cause;
    }

    internal Histogram ReadLatencies() => _finds.Read("strongroom_find_seconds", labels: "");

    private static string Describe(Template template) => string.Join(' ', template.Types.Select(type => Describe(template, type)));

    // Only the values of flags are logged. Other values are the caller's data, which can be secret.
    private static string Describe(Template template, AttributeType type)
    {
        ObjectFlags flag = AttributeKinds.FlagOf(type);
        if (flag == ObjectFlags.None)
        {
            return AttributeNames.Of(type);
        }

        return $"{AttributeNames.Of(type)}={(template.Set.HasFlag(flag) ? "true" : "false")}";
    }
}
