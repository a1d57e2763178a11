namespace Strongroom.HsmHost.Lifecycle;

/// <summary>The root of trust of a running HSM, and whether its TPM works. Only steps change it. Status requests read it at any time.</summary>
internal sealed class TrustInUse
{
    private readonly StateDirectory _state;
    private readonly StateException? _trustDamage; // Why there is no root of trust. The start reports it.
    private volatile RootOfTrust? _trust;

    public TrustInUse(StateDirectory state)
    {
        _state = state;
        try
        {
            _trust = RootOfTrust.Of(state.Hsm.RootOfTrust, state.Path, state.Hsm.Hsm);
        }
        catch (StateException damaged)
        {
            _trustDamage = damaged;
        }
    }

    /// <exception cref="StateException">The files of the root of trust are damaged.</exception>
    public RootOfTrust Current => _trust ?? throw _trustDamage!;

    public RootOfTrust? CurrentOrNull => _trust;

    public string Name => _trust?.Name ?? _state.Hsm.RootOfTrust.Name();

    /// <summary>Why the last use of the TPM or external key failed, or null.</summary>
    public string? Trouble
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>Whether recovery shares opened this HSM. It then does not use its TPM until the root of trust is set again.</summary>
    public bool IsRecovered
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    public void Replace(RootOfTrust next)
    {
        _trust = next;
        IsRecovered = false;
        Trouble = null;
    }
}
