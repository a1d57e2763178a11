using System.Globalization;
using System.Text.Json.Serialization;

namespace Strongroom.HsmHost.RootsOfTrust.Tpm;

/// <summary>Describes what an HSM has stored in a TPM. It is a part of root.json, and contains nothing secret.</summary>
/// <param name="Device">How the TPM is reached.</param>
/// <param name="StorageKey">The name of the TPM's storage key. It identifies the TPM.</param>
/// <param name="Pcrs">The PCRs to which the secret is bound, with their values. The values are used only for messages.</param>
/// <param name="Counter">The counter that detects a rollback.</param>
internal sealed record TpmSlot(string Device, byte[] StorageKey, SortedDictionary<int, byte[]> Pcrs, TpmEntry Secret, TpmEntry Counter)
{
    /// <summary>PCR 7 measures the Secure Boot policy. Signed updates of kernel and boot loader do not change it.</summary>
    public const string DefaultPcrs = "7";

    private const string NoPcrs = "none";
    private const int LastPcr = 23;

    /// <summary>The PCRs as the command line names them.</summary>
    [JsonIgnore]
    public string PcrList => Pcrs.Count == 0 ? NoPcrs : string.Join(',', Pcrs.Keys);

    /// <summary>The PCRs that had their initial value, all zeros or all ones, when the secret was stored.</summary>
    [JsonIgnore]
    public int[] EmptyPcrs => [.. Pcrs.Where(pcr => pcr.Value.Distinct().ToArray() is [0] or [0xFF]).Select(pcr => pcr.Key)];

    /// <summary>All fields in a fixed form, for authentication.</summary>
    [JsonIgnore]
    public string Statement =>
        $"{Device} {Convert.ToHexString(StorageKey)} {Secret} {Counter} {string.Join(' ', Pcrs.Select(pcr => $"{pcr.Key}:{Convert.ToHexString(pcr.Value)}"))}";

    /// <summary>Whether the fields can be used. The JSON reader has checked the others.</summary>
    [JsonIgnore]
    public bool IsValid => TpmConnection.IsDevice(Device) && Pcrs.All(pcr => pcr is { Key: >= 0 and <= LastPcr, Value: not null });

    /// <summary>Reads a list such as "0,7", or "none".</summary>
    /// <exception cref="TpmException">The text is not such a list.</exception>
    public static int[] ParsePcrs(string list)
    {
        return list == NoPcrs ? [] : [.. list.Split(',', StringSplitOptions.TrimEntries).Select(ParsePcr).Distinct()];

        int ParsePcr(string text) =>
            int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var pcr) && pcr <= LastPcr
                ? pcr
                : throw new TpmException($"'{list}' is not a list of PCRs. Write numbers from 0 to {LastPcr} with commas, or {NoPcrs}");
    }

    /// <summary>Stores a secret and a new counter in a TPM.</summary>
    /// <remarks>Records both in <see cref="TpmLeftovers"/>, so that they are removed if they are never used.</remarks>
    public static (TpmSlot Slot, ulong Count) Create(string directory, string device, int[] pcrs, SecretBuffer secret, RootKey root) =>
        TpmConnection.Run(device, tpm =>
        {
            var pcrValues = new SortedDictionary<int, byte[]>(pcrs.ToDictionary(pcr => pcr, pcr => SealedObject.ReadPcr(tpm, pcr)));
            var stored = SealedObject.Store(tpm, secret.Span, pcrs, entry => TpmLeftovers.Record(directory, device, entry));
            var (counter, count) = TpmCounter.Create(tpm, root);
            try
            {
                TpmLeftovers.Record(directory, device, counter); // The counter's name is not known earlier.
            }
            catch (StateException)
            {
                TpmCounter.Remove(tpm, counter);
                throw;
            }

            return (new TpmSlot(device, tpm.NameOf(tpm.StorageKey), pcrValues, stored, counter), count);
        });

    /// <summary>Connects to the TPM, checks that it is the right one, and runs a task.</summary>
    public T Use<T>(Func<TpmConnection, T> task) =>
        TpmConnection.Run(Device, tpm =>
            tpm.NameOf(tpm.StorageKey).AsSpan().SequenceEqual(StorageKey)
                ? task(tpm)
                : throw new TpmException($"the TPM {Device} is not the one that sealed this HSM: it was cleared or replaced, or the disk is in another machine")
        );

    /// <summary>Returns the secret. The caller must dispose it.</summary>
    /// <exception cref="TpmException">The TPM does not return it.</exception>
    public SecretBuffer Unseal() =>
        Use(tpm =>
        {
            var handle = tpm.Find(Secret)
                ?? throw new TpmException(
                    $"this HSM's key 0x{Secret.Handle:x8} is not in the TPM: it was removed, or the state directory is a copy from before the last change of the root of trust"
                );
            return SealedObject.TryUnseal(tpm, handle, Pcrs.Keys)
                ?? throw new TpmException($"the TPM does not release this HSM's key, because {DescribeChange(tpm)}");
        });

    /// <summary>Removes the secret and the counter from the TPM. Returns why that failed, or null.</summary>
    public string? TryRemove()
    {
        try
        {
            return TpmConnection.Run<string?>(Device, tpm =>
            {
                SealedObject.Remove(tpm, Secret);
                TpmCounter.Remove(tpm, Counter);
                return null;
            });
        }
        catch (TpmException failed)
        {
            return $"the key 0x{Secret.Handle:x8} or the counter 0x{Counter.Handle:x8} may still be in the TPM: {failed.Message}";
        }
    }

    private string DescribeChange(TpmConnection tpm)
    {
        var changed = Pcrs.Keys.Where(pcr => !SealedObject.ReadPcr(tpm, pcr).AsSpan().SequenceEqual(Pcrs[pcr])).ToArray();
        return changed.Length > 0
            ? $"PCR {string.Join(", ", changed)} changed: the firmware, Secure Boot or the boot files are different. Find out why"
            : $"the list of PCRs in {RootFile.Item} was changed";
    }
}
