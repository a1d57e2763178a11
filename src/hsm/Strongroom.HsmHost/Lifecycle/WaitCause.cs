using Strongroom.Metrics;

namespace Strongroom.HsmHost.Lifecycle;

/// <summary>Why an HSM is sealed or unaccepted: a code for management, and a text for people.</summary>
internal sealed record WaitCause(SealedReason Reason, string Text);
