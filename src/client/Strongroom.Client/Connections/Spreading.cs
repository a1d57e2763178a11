using Strongroom.Pkcs11;

namespace Strongroom.Client.Connections;

/// <summary>Decides which calls any HSM can serve, and which HSM gets them. The PKCS#11 library uses the same rules.</summary>
internal static class Spreading
{
    // Added to an HSM's expected time, in milliseconds.
    private const double AwayBias = 0.25;
    private const double OtherZoneBias = 2;
    private const double UnconnectedBias = 2;

    /// <summary>Session objects have bit 62 set in their handle.</summary>
    public static bool IsSessionObject(ulong handle) => (handle & (1UL << 62)) != 0;

    /// <summary>Whether the request neither needs nor leaves state in an HSM.</summary>
    public static bool MayGoAnywhere<TRequest>(TRequest request) =>
        request switch
        {
            PerformRequest perform => !IsSessionObject(perform.Key),
            PerformForRequest perform => !IsSessionObject(perform.Key),
            GenerateRandomRequest or SealDataRequest or SealKeyPairRequest or OpenDataRequest or ResealDataRequest or UseKeyTokenRequest => true,
            _ => false,
        };

    /// <summary>Replaces the request's session. At HSMs other than the home, all calls share one session.</summary>
    /// <remarks>Other sessions would leak: an HSM opens them at first use, but only the home closes them.</remarks>
    public static TRequest WithSession<TRequest>(TRequest request, ulong session) =>
        request switch
        {
            PerformRequest perform => (TRequest)(object)(perform with { Session = session }),
            PerformForRequest perform => (TRequest)(object)(perform with { Session = session }),
            _ => request,
        };

    /// <summary>Whether every HSM would give this refusal. Any other refusal is final only if it comes from the home.</summary>
    public static bool IsAboutData(HsmRefusedException refusal) =>
        refusal.Rv
            is Ckr.SignatureInvalid
                or Ckr.SignatureLenRange
                or Ckr.DataInvalid
                or Ckr.DataLenRange
                or Ckr.EncryptedDataInvalid
                or Ckr.EncryptedDataLenRange
                or Ckr.AeadDecryptFailed;

    /// <summary>Finds the HSMs that are expected to answer sooner than the home.</summary>
    /// <param name="isHomeAway">Whether a call at home would wait for a connection or for a silent HSM.</param>
    /// <param name="inFlight">Returns the number of calls in flight at an HSM.</param>
    /// <returns>The best HSM that has a connection, and an even better one that has none. Each can be null.</returns>
    public static (KnownHsm? Connected, KnownHsm? Unconnected) Choose(KnownHsms hsms, KnownHsm home, bool isHomeAway, Func<KnownHsm, int> inFlight)
    {
        var timeAtHome = isHomeAway ? double.MaxValue : ExpectedTime(home);
        (KnownHsm? Hsm, double Time) connected = (null, timeAtHome);
        (KnownHsm? Hsm, double Time) unconnected = (null, timeAtHome);
        foreach (var hsm in hsms.All)
        {
            if (hsm == home || !hsm.IsListed || hsms.IsAvoided(hsm))
            {
                continue;
            }

            var time = ExpectedTime(hsm) + AwayBias;
            var isConnected = hsm.Connections.Pick() is not null;
            if (!isConnected && time + UnconnectedBias < unconnected.Time)
            {
                unconnected = (hsm, time + UnconnectedBias);
            }
            else if (isConnected && time < connected.Time)
            {
                connected = (hsm, time);
            }
        }

        return (connected.Hsm, unconnected.Time < connected.Time ? unconnected.Hsm : null);

        // An HSM without measurements counts as being as fast as the home.
        double ExpectedTime(KnownHsm hsm)
        {
            var pace = hsm.Pace.IsKnown ? hsm.Pace : home.Pace;
            return pace.EstimateMilliseconds(inFlight(hsm)) + (hsms.IsInPreferredZone(hsm) ? 0 : OtherZoneBias);
        }
    }
}
