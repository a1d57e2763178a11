using System.Buffers;
using Strongroom.Hsm.Mechanisms;

namespace Strongroom.Hsm.Sessions;

/// <summary>
/// A session of an instance, with its open operations. A client should send only one request at a time in a session. The lock protects the
/// HSM from clients that send several.
/// </summary>
internal sealed class Session(SessionId id, Budget budget) : IDisposable
{
    private const int Uses = (int)Use.Decapsulate + 1;

    // Held while an operation is processed, so that closing the session can't free it meanwhile.
    private readonly Lock _lock = new();
    private readonly OpenOperation?[] _operations = new OpenOperation?[Uses];
    private bool _closed;

    public SessionId Id { get; } = id;

    public ContextLogins ContextLogins { get; } = new();

    public KeptReplies Replies { get; } = new(budget.KeptOutput, minCount: 1, SessionLimits.RepliesPerSession);

    /// <summary>Does not wait for the lock, so the answer can already be outdated.</summary>
    public bool HasOperations => Array.Exists(_operations, operation => operation is not null);

    /// <summary>Adds an operation. If it is refused, it is disposed.</summary>
    public Outcome Open(OpenOperation operation)
    {
        lock (_lock)
        {
            if (ReservePlace(operation) is { } refusal)
            {
                operation.Dispose();
                return refusal;
            }

            _operations[(int)operation.Use] = operation;
            return Outcome.Ok;
        }
    }

    public bool IsOpen(Use use)
    {
        lock (_lock)
        {
            return _operations[(int)use] is not null;
        }
    }

    public ObjectHandle KeyOf(Use use)
    {
        lock (_lock)
        {
            return _operations[(int)use]?.Key?.Handle ?? ObjectHandle.None;
        }
    }

    /// <summary>Continues an open operation. An error ends it (PKCS#11 3.2, 5.1), and so does its last part.</summary>
    /// <returns>Whether the operation is still open.</returns>
    public Outcome<bool> ProcessPart<TState>(
        Use use,
        bool last,
        TState state,
        IBufferWriter<byte> output,
        Func<OpenOperation, TState, IBufferWriter<byte>, Outcome> work
    )
        where TState : allows ref struct
    {
        lock (_lock)
        {
            if (_operations[(int)use] is not { } operation)
            {
                return Refusals.NoOperation;
            }

            bool staysOpen = false;
            try
            {
                Outcome outcome = work(operation, state, output);
                staysOpen = outcome.IsOk && (!last || operation.Work.NeedsSecondPass);
                return outcome.IsOk ? staysOpen : outcome.Cause;
            }
            finally
            {
                if (!staysOpen)
                {
                    EndOperation(use);
                }
            }
        }
    }

    public void Drop(Use use)
    {
        lock (_lock)
        {
            EndOperation(use);
        }
    }

    /// <summary>Ends all operations without results. A logout does this.</summary>
    public void DropAll()
    {
        ContextLogins.EndAll();
        lock (_lock)
        {
            Replies.ForgetSecrets();
            for (int use = 0; use < Uses; use++)
            {
                EndOperation((Use)use);
            }
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _closed = true;
            Replies.Close();
            DropAll();
        }
    }

    private void EndOperation(Use use)
    {
        if (_operations[(int)use] is { } operation)
        {
            _operations[(int)use] = null;
            budget.Operations.Subtract();
            operation.Dispose();
        }
    }

    // Charges the operation to the budget, or returns why it can't be opened. The caller must hold _lock.
    private Cause? ReservePlace(OpenOperation operation)
    {
        if (_closed)
        {
            return Refusals.SessionUnknown;
        }

        if (_operations[(int)operation.Use] is not null)
        {
            return Refusals.OperationOpen;
        }

        return budget.Operations.TryAdd() ? null : Refusals.TooManyOperations;
    }
}
