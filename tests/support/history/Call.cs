namespace Strongroom.HsmHost.Consistency;

/// <summary>What a client asked for.</summary>
internal enum Deed
{
    /// <summary>Make a key with a first value. In the lab, users and access keys count as keys too.</summary>
    Create,

    /// <summary>Give an attribute of the key another value.</summary>
    Change,

    Delete,

    /// <summary>Read that attribute.</summary>
    Read,

    /// <summary>Make a signature, or log in as a user.</summary>
    Sign,

    /// <summary>Search the key by its label.</summary>
    Find,

    /// <summary>Use an access key or a KMS key at a KMS server. A server may be behind in both directions: it may not know a new one yet.</summary>
    Use,
}

/// <summary>How a call ended.</summary>
internal enum Ending
{
    Done,

    /// <summary>The HSM said that there is no such key, or a search found none.</summary>
    NoKey,

    /// <summary>No answer came to a creation, change or deletion: it may take effect at any time, or never.</summary>
    Unknown,
}

/// <summary>One call as its client saw it. A client makes one call after the other.</summary>
/// <param name="Client">Which client.</param>
/// <param name="Hsm">The HSM that answered; for the reader only.</param>
/// <param name="Key">Which key.</param>
/// <param name="Deed">What was asked for.</param>
/// <param name="Value">The attribute's value that was written or read. Every writing call has a value of its own.</param>
/// <param name="Ending">How it ended.</param>
/// <param name="Began">When the call was made.</param>
/// <param name="Ended">When its answer arrived.</param>
internal sealed record Call(int Client, string Hsm, int Key, Deed Deed, int Value, Ending Ending, TimeSpan Began, TimeSpan Ended)
{
    /// <summary>Whether it changes the key, if it takes effect.</summary>
    public bool Writes => Deed is Deed.Create or Deed.Change or Deed.Delete && Ending != Ending.NoKey;

    public override string ToString() =>
        $"{Began.TotalMilliseconds, 9:0.0} to {Ended.TotalMilliseconds, 9:0.0} ms  client {Client, 2} at {Hsm}: {Deed}{(Deed is Deed.Create or Deed.Change or Deed.Read && Ending != Ending.NoKey ? $" {Value}" : "")}{(Ending == Ending.Done ? "" : $", {Ending}")}";
}
