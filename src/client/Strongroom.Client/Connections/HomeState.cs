namespace Strongroom.Client.Connections;

/// <summary>Tracks what the instance would lose if another HSM became home. It learns this from the calls that go home.</summary>
internal sealed class HomeState
{
    // Guards all fields. Held while the home moves, so that no call begins meanwhile.
    private readonly Lock _lock = new();

    // The session of each session object, by its handle.
    private readonly Dictionary<ulong, ulong> _objects = [];
    private readonly HashSet<(ulong Session, ulong Use)> _operations = [];
    private int _calls;
    private bool _isManaging;
    private volatile bool _hasApprovals;

    /// <summary>Whether the home may have quorum tokens, challenges or context-specific logins. Then all calls go there.</summary>
    public bool HasApprovals => _hasApprovals;

    /// <summary>Whether the home has something that no other HSM has.</summary>
    public bool Exists
    {
        get
        {
            lock (_lock)
            {
                return _hasApprovals || _objects.Count > 0 || _operations.Count > 0;
            }
        }
    }

    /// <summary>Whether the client may leave a home that works.</summary>
    public bool MayMove => !_isManaging && !Exists;

    /// <summary>Prevents moves to a better HSM, because management tools need all answers from the same HSM.</summary>
    public void PinHome()
    {
        lock (_lock)
        {
            _isManaging = true;
        }
    }

    /// <summary>Moves the home, unless it has state or a call may be creating some.</summary>
    public bool TryMove(Action move)
    {
        lock (_lock)
        {
            var canMove = _calls == 0 && MayMove;
            if (canMove)
            {
                move();
            }

            return canMove;
        }
    }

    /// <summary>Counts a call that only the home HSM can serve. <see cref="EndCall"/> must follow.</summary>
    public void BeginCall()
    {
        lock (_lock)
        {
            _calls++;
        }
    }

    public void EndCall()
    {
        lock (_lock)
        {
            _calls--;
        }
    }

    /// <summary>Forgets all state, because another HSM has become home or all sessions were closed.</summary>
    public void Forget()
    {
        lock (_lock)
        {
            _objects.Clear();
            _operations.Clear();
            _hasApprovals = false;
        }
    }

    /// <summary>Records what a successful call has created or ended.</summary>
    public void RecordSuccess<TRequest, TReply>(TRequest request, TReply reply)
    {
        lock (_lock)
        {
            RemoveEndedState(request);
            var (session, handle) = CreatedObject(request, reply);
            AddIfSessionObject(session, handle);
            switch (request, reply)
            {
                case (GenerateKeyPairRequest call, GenerateKeyPairReply created):
                    AddIfSessionObject(call.Session, created.PublicHandle);
                    AddIfSessionObject(call.Session, created.PrivateHandle);
                    break;
                case (DestroyObjectRequest call, _):
                    _objects.Remove(call.Handle);
                    break;
                case (BeginRequest call, _):
                    _operations.Add((call.Session, call.Use));
                    break;
                case (FinishRequest call, FinishReply { Again: true }):
                    _operations.Add((call.Session, call.Use));
                    break;
                case (LoginForUseRequest or LoginRequest { UserType: (ulong)UserType.ContextSpecific }, _):
                case (GenerateQuorumTokenRequest or GenerateOperationTokenRequest or GenerateEnrolmentTokenRequest or ApproveQuorumTokenRequest, _):
                case (BeginMfaLoginRequest or BeginMfaRegistrationRequest or BeginQuorumRegistrationRequest, _):
                    _hasApprovals = true;
                    break;
                case (LoginRequest { UserType: (ulong)UserType.So } or LoginWithMfaRequest { UserType: (ulong)UserType.So }, _):
                case (ListAuditRequest or ReadAuditRequest, _):
                    _isManaging = true;
                    break;
            }
        }
    }

    /// <summary>Forgets the state that a request ends. This applies even if the HSM has refused the request.</summary>
    public void RemoveEndedState<TRequest>(TRequest request)
    {
        lock (_lock)
        {
            switch (request)
            {
                case FinishRequest call:
                    _operations.Remove((call.Session, call.Use));
                    break;
                case CancelRequest call:
                    _operations.Remove((call.Session, call.Use));
                    break;
                case CloseSessionRequest { Session: var session }:
                    _operations.RemoveWhere(operation => operation.Session == session);
                    foreach (var (handle, _) in _objects.Where(entry => entry.Value == session))
                    {
                        _objects.Remove(handle);
                    }

                    break;
                case LoginWithMfaRequest:
                    _hasApprovals = false; // The challenge is used up.
                    break;
                case LogoutRequest:
                    // Public session objects outlive the login, so all objects count until their session is closed.
                    _operations.Clear();
                    _hasApprovals = false;
                    break;
                case CloseAllSessionsRequest:
                    Forget();
                    break;
            }
        }
    }

    // Returns the handle 0 unless the call has created exactly one object.
    private static (ulong Session, ulong Handle) CreatedObject<TRequest, TReply>(TRequest request, TReply reply) =>
        (request, reply) switch
        {
            (CreateObjectRequest call, CreateObjectReply created) => (call.Session, created.Handle),
            (CopyObjectRequest call, CopyObjectReply created) => (call.Session, created.Handle),
            (GenerateKeyRequest call, GenerateKeyReply created) => (call.Session, created.Handle),
            (UnwrapKeyRequest call, UnwrapKeyReply created) => (call.Session, created.Handle),
            (DeriveKeyRequest call, DeriveKeyReply created) => (call.Session, created.Handle),
            (EncapsulateKeyRequest call, EncapsulateKeyReply created) => (call.Session, created.Handle),
            (DecapsulateKeyRequest call, DecapsulateKeyReply created) => (call.Session, created.Handle),
            _ => default,
        };

    private void AddIfSessionObject(ulong session, ulong handle)
    {
        if (Spreading.IsSessionObject(handle))
        {
            _objects[handle] = session;
        }
    }
}
