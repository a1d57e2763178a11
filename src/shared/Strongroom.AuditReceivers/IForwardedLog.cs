namespace Strongroom.AuditReceivers;

/// <summary>A log, and one receiver's position in it. Only that receiver's <see cref="Forwarder"/> calls these members.</summary>
public interface IForwardedLog : IDisposable
{
    /// <summary>Whether the last read has reached the present end of the log.</summary>
    bool IsAtEnd { get; }

    /// <summary>Returns the records after those of the last read.</summary>
    ValueTask<IReadOnlyList<ForwardedMessage>> ReadAsync(int most, CancellationToken cancel);

    /// <summary>Notes in memory that no record that was read must be sent again.</summary>
    void Acknowledge();

    /// <summary>Stores the acknowledged position for the next start, if it has changed.</summary>
    /// <exception cref="IOException">It can't be written.</exception>
    void SavePosition();
}
