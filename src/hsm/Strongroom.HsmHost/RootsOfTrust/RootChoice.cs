using Strongroom.HsmHost.RootsOfTrust.External;
using Strongroom.HsmHost.RootsOfTrust.Shares;
using Strongroom.HsmHost.RootsOfTrust.Tpm;

namespace Strongroom.HsmHost.RootsOfTrust;

/// <summary>The root of trust that an HSM is to get.</summary>
/// <param name="Set">Its shares or recovery shares. Null if the type has none.</param>
/// <param name="Device">The TPM. Null if the type has none.</param>
internal sealed record RootChoice(RootOfTrustKind Kind, ShareSet? Set, string? Device, int[] Pcrs)
{
    /// <summary>Null if the type has none.</summary>
    public ExternalKey? External { get; private init; }

    /// <summary>Checks a user's options. Options that were not given are taken from an existing root of trust.</summary>
    /// <exception cref="StateException">An option is missing, or does not apply to the type.</exception>
    /// <exception cref="TpmException">The list of PCRs is invalid.</exception>
    public static RootChoice Of(
        RootOfTrustKind kind,
        ShareSet? set,
        string? device,
        string? pcrs,
        (string? Name, string? VariablesFile) external,
        RootFile? existing
    )
    {
        if (set is not null && !kind.HasShares())
        {
            throw new StateException(
                $"the root of trust {kind.Name()} has no shares. Leave out --share-set, or choose {RootOfTrustKinds.NamesOf(RootOfTrustKinds.HasShares)}"
            );
        }

        if ((device is not null || pcrs is not null) && !kind.HasTpm())
        {
            throw new StateException($"the root of trust {kind.Name()} uses no TPM. Leave out --tpm and --pcrs, or choose tpm2 or tpm2+passphrase");
        }

        var existingKey = existing?.Kind == kind ? existing.External?.Key : null;
        var key = ChooseKey(kind, external.Name, external.VariablesFile, existingKey);
        set ??= kind.HasShares() ? existing?.Shares?.Set : null;
        if (kind.HasShares() && set is null)
        {
            var neededShares = kind switch
            {
                _ when kind.HasTpm() => "recovery shares, because a TPM can fail",
                _ when kind.HasExternalKey() => "recovery shares, because its key can be lost",
                _ => "shares",
            };
            throw new StateException(
                $"the root of trust {kind.Name()} needs {neededShares}. Create them with `strongroom shares create`, and add --share-set FOLDER"
            );
        }

        if (kind == RootOfTrustKind.Shares && set!.Threshold < 2)
        {
            throw new StateException($"one share of {set.Summary} would unseal the HSM. Create a set with a threshold of at least 2, or choose passphrase");
        }

        if (!kind.HasTpm())
        {
            return new(kind, set, Device: null, Pcrs: []) { External = key };
        }

        device ??= existing?.Tpm?.Device ?? TpmConnection.DefaultDevice;
        return new(kind, set, device, TpmSlot.ParsePcrs(pcrs ?? existing?.Tpm?.PcrList ?? TpmSlot.DefaultPcrs));
    }

    /// <summary>Whether the holders must first enter their shares, to prove that the shares work.</summary>
    /// <param name="present">The HSM's root of trust. For a new HSM, the one whose share set it copies.</param>
    /// <param name="arePresentSharesGiven">Whether the same command checks the shares of <paramref name="present"/>.</param>
    public bool NeedsProofOfShares(RootFile? present, bool arePresentSharesGiven)
    {
        var isNewSet = Set is not null && Set.Statement != present?.Shares?.Set.Statement;
        var onlySharesUnseal = Set is not null && Kind == RootOfTrustKind.Shares;
        return isNewSet || (onlySharesUnseal && !arePresentSharesGiven);
    }

    public override string ToString()
    {
        var pcrs = Pcrs.Length == 0 ? "none" : string.Join(',', Pcrs);
        return Kind.Name() + (Device is null ? "" : $", PCRs {pcrs}") + (Set is null ? "" : $", {Set.Summary}");
    }

    private static ExternalKey? ChooseKey(RootOfTrustKind kind, string? name, string? variablesFile, ExternalKey? existingKey)
    {
        if (!kind.HasExternalKey())
        {
            return name is null && variablesFile is null
                ? null
                : throw new StateException(
                    $"the root of trust {kind.Name()} uses no external key. Leave out --external-key and --external-key-env, or choose {RootOfTrustKinds.NamesOf(RootOfTrustKinds.HasExternalKey)}"
                );
        }

        var chosenName = name
            ?? existingKey?.Name
            ?? throw new StateException($"the root of trust {kind.Name()} needs a key. Add --external-key, as docs/operate/external-keys.md describes");
        var key = new ExternalKey(chosenName, variablesFile ?? existingKey?.VariablesFile);
        return key.FindFault() is { } fault ? throw new StateException(fault) : key;
    }
}
