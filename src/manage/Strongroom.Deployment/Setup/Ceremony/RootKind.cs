namespace Strongroom.Deployment.Setup.Ceremony;

/// <summary>
/// The two roots of an HSM's identity: one belongs to the owner of the hardware, the other to its manufacturer. In CloudHSM, AWS is the owner.
/// </summary>
public enum RootKind
{
    Owner,
    Manufacturer,
}
