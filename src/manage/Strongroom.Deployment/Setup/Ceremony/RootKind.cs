namespace Strongroom.Deployment.Setup.Ceremony;

/// <summary>The two roots of an HSM's identity. In CloudHSM, the hardware's owner is AWS.</summary>
public enum RootKind
{
    Owner,
    Manufacturer,
}
