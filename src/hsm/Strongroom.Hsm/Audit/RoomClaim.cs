namespace Strongroom.Hsm.Audit;

/// <summary>How much of a full log's reserve a request can use.</summary>
public enum RoomClaim
{
    /// <summary>None. The request is refused when the log is full.</summary>
    Ordinary,

    /// <summary>The first half, for requests that finish earlier work, or that admins and servers depend on.</summary>
    Urgent,

    /// <summary>Three quarters, for admins and the control socket. The rest is for the admins' logins and the HSM's own events.</summary>
    Admin,
}
