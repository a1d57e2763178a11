using System.Buffers;
using Strongroom.Hsm.Keys;

namespace Strongroom.Hsm.Mechanisms;

/// <summary>
/// An operation that gets its input in parts. Not thread-safe. Every refusal ends it. Dispose it after a refusal and after
/// <see cref="Finish"/>.
/// </summary>
/// <param name="drawnIv">The IV, if the HSM generated one.</param>
public abstract class Operation(DrawnIv drawnIv = default) : IDisposable
{
    public DrawnIv DrawnIv => drawnIv;

    /// <summary>After <see cref="Finish"/>: whether only the first pass has ended. Then all input must be sent again to get the output.</summary>
    public virtual bool NeedsSecondPass => false;

    /// <summary>Processes the next part, and writes the output that is already available.</summary>
    public abstract Outcome Update(ReadOnlySpan<byte> data, IBufferWriter<byte> output);

    /// <summary>C_DigestKey: processes the value of a key as the next part.</summary>
    public virtual Outcome Update(KeyMaterial key) => MechanismRefusals.KeyIndigestible;

    /// <summary>Ends the operation, and writes the rest of the output, the signature or the digest.</summary>
    /// <param name="signature">The signature to verify; else empty.</param>
    public abstract Outcome Finish(ReadOnlySpan<byte> signature, IBufferWriter<byte> output);

    public abstract void Dispose();
}
