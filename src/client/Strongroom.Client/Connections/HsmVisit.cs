namespace Strongroom.Client.Connections;

/// <summary>Which login one HSM has for this instance. All connections to the HSM share that login, whichever address they use.</summary>
internal sealed class HsmVisit(string hsm, InstanceLogin login)
{
    /// <summary>Never the number of a login.</summary>
    public const int Outdated = -1;

    private volatile int _confirmed = Outdated;

    public string Hsm => hsm;

    /// <summary>Held while a new connection presents the ticket, or closes the old sessions before that. Also held during a logout.</summary>
    public Gate AttachGate { get; } = new();

    /// <summary>The number of the login that the HSM may have. Null if it has none. Guarded by the lock of <see cref="InstanceLogin"/>.</summary>
    public int? PresentedNumber { get; set; }

    /// <summary>Whether the HSM knows of the last login or logout. Only then may it get calls.</summary>
    public bool IsCurrent => login.Number <= _confirmed;

    /// <summary>Records this HSM's login number. Needs the lock of <see cref="InstanceLogin"/>.</summary>
    public void Confirm(int number) => _confirmed = number;
}
