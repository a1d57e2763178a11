namespace Strongroom.Hsm.Mechanisms.Aes;

// The allowed lengths of the GCM tag (SP 800-38D, 5.2.1.2). Tags of 32 and 64 bits are only for uses with a limited number of calls
// (appendix C). The HSM does not count calls, so FIPS mode refuses these tags.
// Outside FIPS mode they can be used to wrap and unwrap keys, because CloudHSM's clients do this: the example in its guide uses 64 bits.
// They are never allowed for data.
internal static class GcmTag
{
    public static Outcome Check(Use use, ulong? bits, ClusterMode mode) =>
        bits switch
        {
            96 or 104 or 112 or 120 or 128 => Outcome.Ok,
            32 or 64 when use is Use.Wrap or Use.Unwrap => mode == ClusterMode.Fips ? MechanismRefusals.ShortTagInFips : Outcome.Ok,
            _ => MechanismRefusals.TagLength,
        };
}
