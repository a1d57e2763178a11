namespace Strongroom.Evidence.Gathering;

/// <summary>The part of the evidence that only a machine of the cluster can collect.</summary>
/// <param name="Trail">Null if the machine has no KMS server of the cluster.</param>
internal sealed record MachineEvidence(CollectedTrail? Trail, MachineStatement[] Holders, MachineStatement[] BackupTests, MachineStatement[] Health);
