namespace Strongroom.Client.Connections;

/// <summary>
/// The login of an instance in the whole cluster. A login or logout reaches only one HSM. Each other HSM then gets no call until a new
/// connection has ended the old login there and presented the new ticket.
/// </summary>
internal sealed class InstanceLogin
{
    // Guards all writes to the fields and to the visits.
    private readonly Lock _lock = new();
    private readonly Dictionary<string, HsmVisit> _visits = new(StringComparer.Ordinal);
    private volatile LoginTicket? _ticket;
    private volatile int _number;

    /// <summary>Null if the instance is not logged in.</summary>
    public LoginTicket? Ticket => _ticket;

    /// <summary>Increased by each login and logout.</summary>
    public int Number => _number;

    public HsmVisit VisitOf(string hsm)
    {
        lock (_lock)
        {
            return _visits.TryGetValue(hsm, out var visit) ? visit : _visits[hsm] = new HsmVisit(hsm, this);
        }
    }

    /// <summary>Records a login, or a logout if the ticket is null.</summary>
    /// <param name="visit">The HSM that has executed it. Null if no HSM has confirmed it.</param>
    public void Change(LoginTicket? ticket, HsmVisit? visit)
    {
        lock (_lock)
        {
            // Increment _number last. Otherwise a concurrent call could see this HSM with an outdated login number.
            visit?.PresentedNumber = _number + 1;
            visit?.Confirm(_number + 1);
            _ticket = ticket;
            Interlocked.Increment(ref _number);
        }
    }

    /// <summary>Records that the login of a ticket has ended, unless the program has logged in or out meanwhile.</summary>
    public void End(LoginTicket ticket, HsmVisit? visit)
    {
        lock (_lock)
        {
            if (_ticket == ticket)
            {
                Change(ticket: null, visit);
            }
        }
    }

    /// <summary>Replaces a ticket by a newer one for the same login, unless the program has logged in or out meanwhile.</summary>
    public void Renew(LoginTicket old, LoginTicket next)
    {
        lock (_lock)
        {
            _ticket = _ticket == old ? next : _ticket;
        }
    }

    /// <summary>Returns the ticket and login number for a new connection, and records that the HSM gets them.</summary>
    /// <returns>Null if the HSM still has an earlier login or its sessions. The caller must close them first.</returns>
    public (LoginTicket? Ticket, int Number)? Present(HsmVisit visit)
    {
        lock (_lock)
        {
            if (visit.PresentedNumber is { } presentedNumber && presentedNumber != _number)
            {
                return null;
            }

            if (_ticket is not null)
            {
                visit.PresentedNumber = _number;
            }

            return (_ticket, _number);
        }
    }

    /// <summary>Records that an HSM has the login with this number. Ignored if login or visit is outdated.</summary>
    public void Confirm(HsmVisit visit, int number)
    {
        lock (_lock)
        {
            if (number == _number && visit.PresentedNumber != HsmVisit.Outdated)
            {
                visit.Confirm(number);
            }
        }
    }

    /// <summary>Marks a former home HSM, whose leftover sessions must be closed before it is used again.</summary>
    public void MarkOutdated(HsmVisit visit) => Reset(visit, HsmVisit.Outdated);

    /// <summary>Records that the HSM has closed all sessions and the login.</summary>
    public void MarkCleared(HsmVisit visit) => Reset(visit, presented: null);

    private void Reset(HsmVisit visit, int? presented)
    {
        lock (_lock)
        {
            visit.PresentedNumber = presented;
            visit.Confirm(HsmVisit.Outdated);
        }
    }
}
