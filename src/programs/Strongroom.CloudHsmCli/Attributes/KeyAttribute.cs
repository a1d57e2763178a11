namespace Strongroom.CloudHsmCli.Attributes;

/// <summary>An attribute of a key, with its name in CloudHSM.</summary>
/// <param name="Type">The CKA_ number.</param>
/// <param name="MayBeAbsent">Whether an empty value is not printed.</param>
internal sealed partial record KeyAttribute(string Name, ulong Type, AttributeForm Form, bool MayBeAbsent = false);
