package strongroom.jce.signatures;

import java.security.AlgorithmParameters;
import java.security.InvalidAlgorithmParameterException;
import java.security.spec.AlgorithmParameterSpec;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import strongroom.jce.encoding.Software;
import strongroom.jce.keys.KeyKind;
import strongroom.jce.keys.Keys;
import strongroom.jce.library.Hash;
import strongroom.jce.library.Mechanism;

/** RSASSA-PSS (RFC 8017, 8.1). By default, MGF1 uses the message's hash function, and the salt is as long as the hash. */
public final class PssSignature extends HsmSignature {
    /** Null if the algorithm's name does not contain the hash function. */
    private final Hash named;
    private Hash hash;
    private Hash mask;
    private int saltSize;

    public PssSignature(Keys keys, Hash named) {
        super(keys, KeyKind.RSA, named == null ? Hash.SHA256 : named);
        this.named = named;
        hash = named == null ? Hash.SHA256 : named;
        mask = hash;
        saltSize = hash.size;
    }

    @Override
    protected void engineSetParameter(AlgorithmParameterSpec parameters) throws InvalidAlgorithmParameterException {
        if (!(parameters instanceof PSSParameterSpec) || ((PSSParameterSpec) parameters).getTrailerField() != 1) {
            throw new InvalidAlgorithmParameterException("The parameters must be a PSSParameterSpec with the trailer field 1");
        }
        PSSParameterSpec spec = (PSSParameterSpec) parameters;
        Hash given = Hash.named(spec.getDigestAlgorithm());
        Hash givenMask = Hash.ofMask(spec.getMGFAlgorithm(), spec.getMGFParameters());
        if (named != null && given != named) {
            throw new InvalidAlgorithmParameterException("The parameters name " + given + ", but this signature uses " + named);
        }
        hashWith(given);
        hash = given;
        mask = givenMask;
        saltSize = spec.getSaltLength();
    }

    @Override
    protected AlgorithmParameters engineGetParameters() {
        return Software.parameters("RSASSA-PSS", new PSSParameterSpec(hash.standardName, "MGF1", new MGF1ParameterSpec(mask.standardName), saltSize, 1));
    }

    @Override
    byte[] sign(byte[] input) {
        return key.sign(Mechanism.pss(hash, mask, saltSize), input);
    }

    @Override
    boolean verify(byte[] input, byte[] signature) {
        return key.verify(Mechanism.pss(hash, mask, saltSize), input, signature);
    }
}
